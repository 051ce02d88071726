// The entry point: shows the page that the URL fragment names.
import { showAccess } from './access.js';
import { cancelRequests } from './api.js';
import { attempt, main } from './dom.js';
import { showGroup } from './group.js';
import { showGroups } from './groups.js';
import { showNode } from './node.js';
import { showNodes } from './nodes.js';
import { showTopic } from './topic.js';
import { showTopics } from './topics.js';

function show() {
  cancelRequests();
  const [, page = 'topics', name = ''] = location.hash.split('/');
  for (const link of document.querySelectorAll('nav a')) {
    if (link.hash.startsWith(`#/${page}`)) {
      link.setAttribute('aria-current', 'page');
    } else {
      link.removeAttribute('aria-current');
    }
  }
  const subject = decodeURIComponent(name);
  document.title = `${subject || page} – Millrace`;
  attempt(async () => {
    switch (page) {
      case 'topic': return showTopic(subject);
      case 'groups': return showGroups();
      case 'group': return showGroup(subject);
      case 'nodes': return showNodes();
      case 'node': return showNode(subject);
      case 'access': return showAccess();
      default: return showTopics();
    }
  });
}

addEventListener('hashchange', () => {
  show();
  main.focus();
});
show();
