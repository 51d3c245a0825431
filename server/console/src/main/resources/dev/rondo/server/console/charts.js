// Throughput and latency of the last minutes, one line for each node. uPlot draws them.

import { sorted, label } from './cluster.js';
import { find } from './dom.js';

const SECONDS = 120;
const MIN_SECONDS = 30;
const HEIGHT = 180;

const charts = [
  { place: 'rate-chart', value: ({ rate }) => rate ?? null },
  { place: 'latency-chart', value: ({ p99Ms }) => p99Ms ?? null },
];
const times = [];
const samples = new Map(); // of each node: one array for each chart
let shape = '';

const style = (name) => getComputedStyle(document.documentElement).getPropertyValue(name).trim();

function draw(nodes) {
  const axis = {
    stroke: style('--soft'),
    grid: { stroke: style('--line'), width: 1 },
    ticks: { show: false },
    font: '12px system-ui',
  };
  for (const chart of charts) {
    const place = find(chart.place);
    chart.plot?.destroy();
    chart.plot = new uPlot({
      width: place.clientWidth,
      height: HEIGHT,
      cursor: { points: { size: 6 }, drag: { x: false, y: false } },
      legend: { live: true },
      scales: {
        x: { range: (plot, min, max) => [Math.min(min, max - MIN_SECONDS), max] },
        y: { range: (plot, min, max) => [0, Math.max(1, max * 1.1)] },
      },
      axes: [{ ...axis, size: 28, space: 70, values: '{HH}:{mm}:{ss}' }, { ...axis, size: 56 }],
      series: [{ value: '{HH}:{mm}:{ss}' }, ...nodes.map(({ name, colour }) => ({
        label: label(name),
        stroke: style(`--node-${colour}`),
        width: 2,
        points: { show: false },
        value: (plot, value) => (value === null ? '–' : value.toLocaleString('en', { maximumSignificantDigits: 3 })),
      }))],
    }, [times, ...nodes.map(({ name }) => samples.get(name)[charts.indexOf(chart)])], place);
  }
}

/** Adds the present figures to the charts. Called once a second. */
export function sample() {
  const nodes = sorted();
  times.push(Date.now() / 1000);
  for (const node of nodes) {
    if (!samples.has(node.name)) {
      samples.set(node.name, charts.map(() => new Array(times.length - 1).fill(null)));
    }
    charts.forEach(({ value }, index) => samples.get(node.name)[index].push(value(node)));
  }
  samples.forEach((series, name) => {
    if (!nodes.some((node) => node.name === name)) samples.delete(name);
  });
  if (times.length > SECONDS) {
    times.shift();
    samples.forEach((series) => series.forEach((values) => values.shift()));
  }
  const place = find(charts[0].place);
  if (!place.clientWidth) return; // another view is open
  const next = JSON.stringify([nodes.map(({ name }) => name), place.clientWidth, style('--line')]);
  if (next !== shape) {
    shape = next;
    draw(nodes);
  } else {
    charts.forEach(({ plot }, index) => {
      plot.setData([times, ...nodes.map(({ name }) => samples.get(name)[index])]);
      if (plot.cursor.left < 0) plot.setLegend({ idx: times.length - 1 }); // nobody points at another time
    });
  }
}
