// Follows the node's event stream. It uses fetch, because EventSource cannot send a header.

const TOKEN = 'weir.token';
const TABLES = [
  'page', 'advice', 'regions', 'database', 'history', 'held', 'hot', 'nodes', 'slow', 'events', 'names',
  'runbooks', 'endpoints', 'statements', 'totals', 'rules'];
const RETRY_MILLIS = 2000;
/** The node sends an event at least every two seconds. */
const SILENCE_MILLIS = 6000;

export class Stream {
  /** 'connecting', 'live', 'lost', 'starting', 'refused', or 'locked' while a token is needed. */
  state = 'connecting';
  reason = '';
  #tables = new Map();
  #clockOffset = 0;
  #heardAt = 0;
  #attempt = new AbortController();
  #timer;

  constructor(onChange) {
    this.onChange = onChange;
  }

  /** The node's time. It keeps running while the connection is lost. */
  now() {
    return Date.now() + this.#clockOffset;
  }

  /** The time since the node's latest event. */
  silentMillis() {
    return performance.now() - this.#heardAt;
  }

  /** Returns each table as an array of rows. */
  data() {
    return Object.fromEntries(TABLES.map(name => [name, [...this.#tables.get(name)?.values() ?? []]]));
  }

  signIn(token) {
    sessionStorage.setItem(TOKEN, token);
    this.start();
  }

  start() {
    this.#enter('connecting');
    this.#connect();
  }

  stop() {
    clearTimeout(this.#timer);
    this.#attempt.abort();
  }

  async #connect() {
    this.stop();
    const { signal } = this.#attempt = new AbortController();
    const token = sessionStorage.getItem(TOKEN);
    this.#expectEvent();
    try {
      const headers = token ? { Authorization: `Bearer ${token}` } : {};
      const response = await fetch('console/events', { headers, signal, cache: 'no-store' });
      if (response.ok) await this.#read(response.body);
      else await this.#refused(response, token);
    } catch {
      if (!signal.aborted) this.#retry('lost', 'the node does not answer');
    }
  }

  async #refused(response, token) {
    const isJson = response.headers.get('Content-Type') === 'application/json';
    const reason = isJson ? (await response.json()).message : (await response.text()).trim();
    if (response.status === 401 || response.status === 403) this.#lock(token ? reason : '');
    else this.#retry(reason.startsWith('the node is starting') ? 'starting' : 'refused', reason);
  }

  async #read(body) {
    const reader = body.pipeThrough(new TextDecoderStream()).getReader();
    let rest = '';
    for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
      this.#expectEvent();
      const events = (rest + chunk.value).split('\n\n');
      rest = events.pop();
      for (const event of events) {
        const [, name, json] = /^event: (\w+)\ndata: (.*)$/s.exec(event);
        const data = JSON.parse(json);
        if (name === 'end' && data.code === 'UNAUTHENTICATED') return this.#lock(data.message);
        if (name === 'end') return this.#retry('lost', data.message);
        this.#apply(name, data);
      }
    }
    return this.#retry('lost', 'the node ended the stream');
  }

  #apply(name, update) {
    if (name === 'snapshot') this.#tables.clear();
    this.#heardAt = performance.now();
    this.#clockOffset = update.now_millis - Date.now();
    for (const [table, change] of Object.entries(update.tables)) {
      const rows = this.#tables.get(table) ?? new Map();
      change.remove.forEach(key => rows.delete(key));
      Object.entries(change.put).forEach(([key, row]) => rows.set(key, row));
      this.#tables.set(table, rows);
    }
    this.#enter('live');
  }

  /** A frozen node or a cut link closes no connection. */
  #expectEvent() {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#retry('lost', 'the node is silent'), SILENCE_MILLIS);
  }

  #retry(state, reason) {
    this.stop();
    this.#timer = setTimeout(() => this.#connect(), RETRY_MILLIS);
    this.#enter(state, reason);
  }

  #lock(reason) {
    this.stop();
    sessionStorage.removeItem(TOKEN);
    this.#tables.clear();
    this.#enter('locked', reason);
  }

  #enter(state, reason = '') {
    this.state = state;
    this.reason = reason;
    this.onChange();
  }
}
