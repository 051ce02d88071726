// The entry point: shows the page that the URL fragment names.
import { showAccess } from './access.js';
import { cancelRequests } from './api.js';
import { attempt, main, showCommand } from './dom.js';
import { showGroup } from './group.js';
import { showGroups } from './groups.js';
import { showNode } from './node.js';
import { showNodes } from './nodes.js';
import { showOverview } from './overview.js';
import { showQuotas } from './quotas.js';
import { showSchema, showSchemas } from './schemas.js';
import { showSession, showSignIn } from './session.js';
import { showTopic } from './topic.js';
import { showTopics } from './topics.js';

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
  attempt(async () => {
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
      case 'node': return showNode(subject);
      case 'access': return showAccess();
      case 'quotas': return showQuotas();
      default: return showOverview();
    }
  });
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
addEventListener('unauthenticated', () => showSignIn(start));
// The fragment names the page, so the skip link must not change it.
document.querySelector('.skip').addEventListener('click', (event) => {
  event.preventDefault();
  main.focus();
});
start();
