// The entry point: shows the page that the URL fragment names.
import { showAccess } from './access.js';
import { cancelRequests, pageSignal } from './api.js';
import { attempt, element, main, say, showCommand } from './dom.js';
import { showGroup } from './group.js';
import { showGroups } from './groups.js';
import { showNode } from './node.js';
import { showMirrors } from './mirrors.js';
import { showNodes } from './nodes.js';
import { showOverview } from './overview.js';
import { showQuotas } from './quotas.js';
import { showSchema, showSchemas } from './schemas.js';
import { returnFromProvider, showSession, showSignIn } from './session.js';
import { showTables } from './tables.js';
import { showTopic } from './topic.js';
import { showTopics } from './topics.js';
import { showWhoAmI } from './whoami.js';

function show() {
  cancelRequests();
  showCommand();
  const [, named, name = '', tab = ''] = location.hash.split('/');
  const page = named || 'overview';
  for (const link of document.querySelectorAll('header nav a')) {
    if (link.hash.startsWith(`#/${page}`)) {
      link.setAttribute('aria-current', 'page');
    } else {
      link.removeAttribute('aria-current');
    }
  }
  say('');
  main.replaceChildren();
  main.ariaBusy = 'true';
  const signal = pageSignal();
  render(page, name, tab)
    .catch((failure) => signal.aborted || showFailure(failure))
    .finally(() => {
      if (!signal.aborted) {
        main.ariaBusy = null;
      }
    });
}

async function render(page, name, tab) {
  const subject = decodeURIComponent(name);
  document.title = `${subject || page} – Millrace`;
  switch (page) {
    case 'topics': return showTopics();
    case 'topic': return showTopic(subject, tab);
    case 'groups': return showGroups();
    case 'queues': return showGroups(true);
    case 'group': return showGroup(subject);
    case 'schemas': return showSchemas();
    case 'schema': return showSchema(subject);
    case 'nodes': return showNodes();
    case 'tables': return showTables();
    case 'mirrors': return showMirrors();
    case 'node': return showNode(subject);
    case 'access': return showAccess();
    case 'whoami': return showWhoAmI();
    case 'quotas': return showQuotas();
    default: return showOverview();
  }
}

/** Says at the top of a page why it is incomplete, since its empty tables would mislead. */
function showFailure(failure) {
  if (!main.querySelector('h1')) {
    main.prepend(element('h1', {}, 'This page cannot be shown'));
  }
  main.querySelector('h1').after(element('p', { class: 'card alarm failure', role: 'alert' }, failure.message));
}

function start() {
  show();
  attempt(() => showSession(start));
}

addEventListener('hashchange', () => {
  show();
  main.focus({ preventScroll: true });
  scrollTo(0, 0);
});
addEventListener('unauthenticated', (event) => showSignIn(start, event.detail));
// The fragment names the page, so the skip link must not change it.
document.querySelector('.skip').addEventListener('click', (event) => {
  event.preventDefault();
  main.focus();
});
returnFromProvider();
start();
