// Where `npx orrery-playground` serves the page, and so where a link leads by default.

export const HOST = "127.0.0.1";
export const PORT = 8080;
export const PLAYGROUND = `http://${HOST}:${PORT}/`;
