// Signing in and out.
import { all, cancelRequests, change, lines } from './api.js';
import { showCommand } from './command.js';
import { button, element, field, form, main, say } from './dom.js';

const session = document.getElementById('session');
const unmatched = document.getElementById('unmatched');
const PAGE_KEY = 'page before sign-on';

/** A provider drops the fragment, which names the page. */
export function returnFromProvider() {
  if (!location.hash && sessionStorage.getItem(PAGE_KEY)) {
    history.replaceState(null, '', sessionStorage.getItem(PAGE_KEY));
  }
  sessionStorage.removeItem(PAGE_KEY);
}

/** An anonymous user may sign in too, to get the permissions of a user. */
function offerSignIn(restart) {
  unmatched.hidden = true;
  session.replaceChildren(button('Sign in', () => showSignIn(restart), { 'aria-label': 'Sign in as a user' }));
}

/** Shows the user in the header. The request has its own signal, since it outlives a page. */
export async function showSession(restart) {
  offerSignIn(restart);
  for await (const { user, isSignedIn } of lines('session', {}, undefined, new AbortController().signal)) {
    if (user) {
      session.replaceChildren(element('a', { href: '#/whoami' }, user));
    }
    // The session holds for the console alone: /metrics would ask for the password again.
    document.getElementById('metrics').hidden = isSignedIn;
    if (isSignedIn) {
      session.append(button('Sign out', async () => {
        await change('sign-out');
        restart();
      }));
      for await (const me of lines('whoami', {}, undefined, new AbortController().signal)) {
        unmatched.hidden = !me.isUnmatched;
      }
    }
  }
}

/** Replaces the page with the sign-in form, and calls `restart` after a sign-in. */
export async function showSignIn(restart, reason = '') {
  offerSignIn(restart);
  if (main.querySelector('.sign-in')) {
    return;
  }
  cancelRequests();
  showCommand();
  say('');
  const [userLabel, user] = field('User', { required: true, autocomplete: 'username', autocapitalize: 'none' });
  const [passwordLabel, password] = field('Password', { type: 'password', required: true, autocomplete: 'current-password' });
  const refusal = element('p', { class: 'alarm', role: 'alert' }, reason.startsWith('The session has ended') ? reason : '');
  main.ariaBusy = null;
  main.replaceChildren(element('div', { class: 'card sign-in' }, element('h1', {}, 'Sign in'),
    element('p', { class: 'quiet' }, 'Sign in as a user of the cluster. Its ACLs decide what you can see and do.'),
    form(async () => {
      refusal.textContent = '';
      try {
        await change('sign-in', {}, `${user.value}\n${password.value}`);
        restart();
      } catch (failure) {
        refusal.textContent = failure.message;
        password.focus();
        password.select();
      }
    }, userLabel, passwordLabel, element('button', {}, 'Sign in')), refusal));
  user.focus();
  const [{ sso }] = await all('sign-in').catch(() => [{}]);
  if (sso) {
    user.form.before(button('Sign in with your company account', () => {
      sessionStorage.setItem(PAGE_KEY, location.hash);
      location.assign(sso);
    }, { class: 'provider' }), element('p', { class: 'quiet' }, 'Or with a password:'));
  }
}
