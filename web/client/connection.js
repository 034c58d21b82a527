// Matches responses to requests, whatever carries the messages: an embed's port, or calls into the engine.

/**
 * @typedef {{ id: number, type: string, value: unknown }} Request
 * @typedef {{ id?: number, value?: any, error?: string, event?: any }} Reply
 * @typedef {{ resolve: (value: any) => void, reject: (error: Error) => void }} Pending
 */

export class Connection {
  /** @type {Map<number, Pending>} */
  #pending = new Map();
  /** @type {Map<number, (event: any) => void>} */
  #listeners = new Map();
  #lastId = 0;
  #send;

  /** @param {(request: Request) => void | Promise<void>} send Its failure rejects the request. */
  constructor(send) {
    this.#send = send;
  }

  /**
   * Resolves with the value of the response.
   * @param {string} type
   * @param {unknown} [value]
   * @returns {Promise<any>}
   */
  request(type, value) {
    return this.#post({ id: ++this.#lastId, type, value });
  }

  /**
   * Starts a watch, and resolves with the function that ends it.
   * @param {unknown} value
   * @param {(event: any) => void} listener
   */
  async watch(value, listener) {
    const id = ++this.#lastId;
    this.#listeners.set(id, listener);
    try {
      await this.#post({ id, type: "watch", value });
    } catch (error) {
      this.#listeners.delete(id);
      throw error;
    }
    return async () => {
      this.#listeners.delete(id);
      await this.request("unwatch", id);
    };
  }

  /** @param {Reply} reply */
  receive({ id = 0, value, error, event }) {
    if (event) {
      // In a task of its own, a listener that throws cannot keep a response from its caller.
      queueMicrotask(() => this.#listeners.get(id)?.(event));
      return;
    }
    const pending = this.#pending.get(id);
    this.#pending.delete(id);
    if (error === undefined) pending?.resolve(value ?? undefined);
    else pending?.reject(new Error(error));
  }

  /**
   * Rejects every request that waits.
   * @param {Error} error
   */
  fail(error) {
    for (const { reject } of this.#pending.values()) reject(error);
    this.#pending.clear();
  }

  /** @param {Request} request */
  async #post(request) {
    const response = new Promise((resolve, reject) => this.#pending.set(request.id, { resolve, reject }));
    try {
      // Both are awaited at once, so that an early rejection of either is handled.
      const [value] = await Promise.all([response, this.#send(request)]);
      return value;
    } finally {
      this.#pending.delete(request.id);
    }
  }
}
