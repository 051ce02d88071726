// Requests to the server, which responds with lines of JSON.

/** Cancels the requests of the current page. */
let visit = new AbortController();

export function cancelRequests() {
  visit.abort();
  visit = new AbortController();
}

export async function* lines(path, parameters = {}, body) {
  const query = new URLSearchParams(parameters);
  const response = await fetch(`/api/${path}?${query}`, {
    method: body === undefined ? 'GET' : 'POST',
    headers: body === undefined ? {} : { 'X-Millrace-Console': '1' },
    body,
    signal: visit.signal,
  });
  if (!response.ok) {
    throw new Error(await response.text());
  }
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  let rest = '';
  for (;;) {
    const { value, done } = await reader.read();
    const parts = (rest + (value ?? '')).split('\n');
    rest = parts.pop();
    for (const part of parts) {
      const line = JSON.parse(part);
      if (line.error) {
        throw new Error(line.error);
      }
      yield line;
    }
    if (done) {
      return;
    }
  }
}

export async function all(path, parameters) {
  const rows = [];
  for await (const line of lines(path, parameters)) {
    rows.push(line);
  }
  return rows;
}

/** Sends a change, and returns the fields of the response. */
export async function change(path, parameters, body = '') {
  let answer = {};
  for await (const line of lines(path, parameters, body)) {
    answer = { ...answer, ...line };
  }
  return answer;
}
