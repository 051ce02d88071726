// The entry point: shows the page that the URL fragment names.
import { showAccess } from './access.js';
import { route } from './address.js';
import { cancelRequests, pageSignal } from './api.js';
import { showCommand } from './command.js';
import { attempt, copyText, element, main, markPage, say, title } from './dom.js';
import { showGroup } from './group.js';
import { showGroups } from './groups.js';
import { showMirrors } from './mirrors.js';
import { showNewTopic } from './new-topic.js';
import { showNode } from './node.js';
import { showNodes } from './nodes.js';
import { showOverview } from './overview.js';
import { showQuotas } from './quotas.js';
import { showSchema, showSchemaId, showSchemas } from './schemas.js';
import { startSearch } from './search.js';
import { returnFromProvider, showSession, showSignIn } from './session.js';
import { showTables } from './tables.js';
import { showTopic } from './topic.js';
import { showTopics } from './topics.js';
import { showWhoAmI } from './whoami.js';

function show() {
  cancelRequests();
  showCommand();
  const { page, name, tab } = route();
  markPage(page.replace(/^new-|-id$/, ''));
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
    case 'new-topic': return showNewTopic();
    case 'topic': return showTopic(subject, tab);
    case 'groups': return showGroups();
    case 'queues': return showGroups(true);
    case 'group': return showGroup(subject);
    case 'schemas': return showSchemas();
    case 'schema': return showSchema(subject);
    case 'schema-id': return showSchemaId(subject);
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
  if (!main.querySelector('.title')) {
    main.prepend(title('This page cannot be shown'));
  }
  main.querySelector('.title').after(element('p', { class: 'card alarm failure', role: 'alert' }, failure.message));
}

function start() {
  show();
  attempt(() => showSession(start));
}

addEventListener('hashchange', () => {
  main.focus({ preventScroll: true });
  show();
  scrollTo(0, 0);
});
addEventListener('unauthenticated', (event) => showSignIn(start, event.detail));
// The fragment names the page, so the skip link must not change it.
document.querySelector('.skip').addEventListener('click', (event) => {
  event.preventDefault();
  main.focus();
});
document.getElementById('copy-command').addEventListener('click', () => attempt(async () => {
  await copyText(document.getElementById('command').textContent);
  say('Copied the command.');
}));
startSearch();
returnFromProvider();
start();
