// Requests to the server, which responds with lines of JSON.

/** Longer than a node waits for other nodes. */
const SILENCE_MS = 15_000;

/** Cancels the requests of the current page. */
let visit = new AbortController();

export function cancelRequests() {
  visit.abort();
  visit = new AbortController();
}

/** Returns a signal that is aborted when the user leaves the current page. */
export const pageSignal = () => visit.signal;

/** The server has refused a request. */
export class HttpError extends Error {
  constructor(status, body) {
    let message = body;
    try {
      message = JSON.parse(body).message ?? body;
    } catch {
      // A proxy may respond with plain text.
    }
    super(message || `The server responded with status ${status}.`);
    this.status = status;
  }
}

export async function* lines(path, parameters = {}, body = undefined, signal = visit.signal) {
  const query = new URLSearchParams(parameters);
  const response = await fetch(`api/${path}?${query}`, {
    method: body === undefined ? 'GET' : 'POST',
    headers: body === undefined ? {} : { 'X-Millrace-Console': '1' },
    body,
    signal,
  }).catch((failure) => {
    throw signal.aborted ? failure : new Error('The node does not respond.');
  });
  if (!response.ok) {
    const failure = new HttpError(response.status, await response.text());
    if (response.status === 401 && path !== 'sign-in') {
      dispatchEvent(new CustomEvent('unauthenticated', { detail: failure.message }));
      throw new DOMException(failure.message, 'AbortError');
    }
    throw failure;
  }
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  let rest = '';
  for (;;) {
    const { value, done } = await reader.read();
    const parts = (rest + (value ?? '')).split('\n');
    rest = parts.pop();
    for (const part of parts) {
      signal.throwIfAborted();
      const line = JSON.parse(part);
      if (line.error) {
        throw new Error(line.error.includes('_AUTHORIZATION_FAILED') ? `Your ACLs do not allow this: ${line.error}` : line.error);
      }
      yield line;
    }
    if (done) {
      return;
    }
  }
}

/** Returns all lines. A failure has those that came before it as `rows`. */
export async function all(path, parameters, signal = visit.signal) {
  const rows = [];
  try {
    for await (const line of lines(path, parameters, undefined, signal)) {
      rows.push(line);
    }
  } catch (failure) {
    throw Object.assign(failure, { rows });
  }
  return rows;
}

/** Runs `work` now, and then at an interval while the current page is open and visible. */
export async function repeat(work, onFailure, intervalMs = 10_000) {
  const { signal } = visit;
  for (let isFirst = true; !signal.aborted; isFirst = false) {
    if (isFirst || !document.hidden) {
      // What the page shows must not pass for current while the node is silent.
      const timer = setTimeout(() => signal.aborted || onFailure(new Error('The node does not respond.')), SILENCE_MS);
      await work().catch((failure) => failure.name === 'AbortError' || onFailure(failure));
      clearTimeout(timer);
    }
    const pause = new AbortController();
    await new Promise((resolve) => {
      setTimeout(resolve, intervalMs);
      document.addEventListener('visibilitychange', resolve, { signal: pause.signal });
    });
    pause.abort();
  }
}

/** Sends a change, and returns the fields of the response. */
export async function change(path, parameters, body = '') {
  let answer = {};
  for await (const line of lines(path, parameters, body)) {
    answer = { ...answer, ...line };
  }
  return answer;
}
