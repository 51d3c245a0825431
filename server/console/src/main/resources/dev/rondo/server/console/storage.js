// The disks of nodes that have a Raft log, and quarantined keys.

import { colour, sorted } from './cluster.js';
import { count, element, find, match, size, write } from './dom.js';

const hasLog = ({ info }) => 'raft_disk_full' in info;
export const hasFullDisk = ({ info, isSilent }) => !isSilent && info.raft_disk_full === '1';
export const quarantinedKeys = ({ info, isSilent }) => (isSilent ? 0 : Number(info.quarantined_keys ?? 0));

function row({ name }, ...cells) {
  return element('tr', {},
    element('th', { scope: 'row' }, element('span', { class: `dot ${colour(name)}` }), name), ...cells);
}

// ---- disks ----

const diskRow = (of) => row(of, ...['Used', 'Free', 'Needed', 'State'].map((each) => (
  element('td', { 'data-label': each, class: 'number' }))));

/** The sizes and the state of a disk. As for the safety check, it is too small if used and free are below needed. */
function diskOf(of) {
  if (of.isSilent || !hasLog(of)) return { level: '', texts: ['–', '–', '–', '–'] };
  const bytes = (name) => Number(of.info[`raft_disk_${name}_bytes`]);
  const [used, free, needed] = [bytes('log') + bytes('checkpoint'), bytes('free'), bytes('needed')];
  const [level, state] = hasFullDisk(of) ? ['bad', 'full']
    : used + free < needed ? ['busy', 'too small'] : ['good', 'has room'];
  return { level, texts: [size(used), size(free), size(needed), state] };
}

function updateDisk({ cells }, of) {
  const { level, texts } = diskOf(of);
  texts.forEach((text, index) => write(cells[index + 1], text));
  cells[texts.length].className = `number ${level}`;
}

// ---- both cards ----

/** Without a Raft log, only a value that fails to load is quarantined. Then the card appears for that key. */
export function render() {
  const all = sorted();
  const affected = all.filter(quarantinedKeys);
  find('disks-card').hidden = !all.some(hasLog);
  find('quarantine-card').hidden = !all.some(hasLog) && !affected.length;
  find('no-quarantine').hidden = affected.length > 0;
  ['quarantine-advice', 'show-quarantined'].forEach((id) => { find(id).hidden = !affected.length; });
  match(find('disks'), all, ({ name }) => name, diskRow, updateDisk);
  match(find('quarantine'), affected, ({ name }) => name, (of) => row(of, element('td', { class: 'number bad' })),
    ({ cells }, of) => write(cells[1], count(quarantinedKeys(of))));
}
