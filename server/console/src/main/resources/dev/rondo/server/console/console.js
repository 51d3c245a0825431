// The page: its views, who is logged in, and the events that keep it up to date.

import * as actions from './actions.js';
import * as charts from './charts.js';
import * as cluster from './cluster.js';
import * as hot from './hot.js';
import * as keys from './keys.js';
import * as overview from './overview.js';
import * as terminal from './terminal.js';
import { find, notify, write } from './dom.js';
import { logIn, logOut, shown } from './resp.js';

const VIEWS = ['cluster', 'keys', 'commands'];

function showView() {
  const view = VIEWS.includes(location.hash.slice(1)) ? location.hash.slice(1) : 'cluster';
  VIEWS.forEach((each) => { find(`view-${each}`).hidden = each !== view; });
  document.querySelectorAll('nav a').forEach((link) => {
    if (link.hash === `#${view}`) link.setAttribute('aria-current', 'page');
    else link.removeAttribute('aria-current');
  });
  if (view === 'keys' && cluster.nodes.size) keys.show();
  if (view === 'commands') find('command').focus();
}

// ---- following the cluster ----

let isDue = false;
let isShown = false;

function changed(topic) {
  if (topic === 'lost') {
    const health = find('health');
    health.className = 'bad';
    write(health, 'No connection to the console');
    return;
  }
  if (topic === 'tick') charts.sample();
  if (isDue) return;
  isDue = true;
  requestAnimationFrame(() => {
    isDue = false;
    if (!cluster.self) return;
    document.body.dataset.form = cluster.form;
    overview.render();
    hot.render();
    terminal.render();
    write(find('user'), shown(cluster.user));
    write(find('account-button'), cluster.user ? 'Log out' : 'Log in');
    if (!isShown) showView(); // now there are nodes to search
    isShown = true;
  });
}

// ---- who is logged in ----

const dialog = find('login');

function askForLogin() {
  if (!dialog.open) dialog.showModal();
}

dialog.querySelector('form').addEventListener('submit', async (event) => {
  event.preventDefault();
  const { user: name, password } = event.target;
  try {
    await logIn(name.value, password.value);
    location.reload();
  } catch (error) {
    write(dialog.querySelector('.error'), error.message);
    password.value = '';
    password.focus();
  }
});

find('account-button').addEventListener('click', async () => {
  if (cluster.user) {
    await logOut().catch((error) => notify(error.message));
    location.reload();
  } else {
    askForLogin();
  }
});

addEventListener('login-needed', askForLogin);
addEventListener('hashchange', showView);
addEventListener('unhandledrejection', ({ reason }) => notify(reason.message));
actions.start();
hot.start();
keys.start();
terminal.start();
showView();
cluster.follow(changed);
