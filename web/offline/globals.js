// The service worker's globals, typed as far as they are used. TypeScript cannot load its own types
// for them beside the DOM's.

/**
 * @typedef {{ id: string, url: string }} Client
 * @typedef {{ waitUntil(work: Promise<unknown>): void }} Extendable
 * @typedef {Extendable & { request: Request, clientId: string, resultingClientId: string, respondWith(response: Promise<Response>): void }} Fetch
 * @typedef {Extendable & { data: unknown, source: Client, ports: MessagePort[] }} Message
 * @typedef {{ install: Extendable, activate: Extendable, fetch: Fetch, message: Message }} Events
 *
 * @typedef {object} Globals
 * @property {ServiceWorkerRegistration} registration
 * @property {{ matchAll(options: { includeUncontrolled?: boolean, type?: "all" }): Promise<Client[]>, claim(): Promise<void> }} clients
 * @property {() => Promise<void>} skipWaiting
 * @property {<Type extends keyof Events>(type: Type, listener: (event: Events[Type]) => void) => void} addEventListener
 */

export const worker = /** @type {Globals} */ (/** @type {unknown} */ (self));
export const { registration, clients } = worker;
