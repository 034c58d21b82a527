// What only `cargo xtask test all` runs.

export const isExhaustive = Boolean(process.env.ORRERY_ALL);

/**
 * Returns the languages or themes in which a journey runs: the first, or with `all` each of them.
 * @template T
 * @param {T[]} variants
 */
export const twins = (variants) => (isExhaustive ? variants : variants.slice(0, 1));

/**
 * Returns the cases that a test repeats: the `usual` ones, and with `all` also the `further` ones.
 * @template T
 * @param {T[]} usual
 * @param {T[]} further
 */
export const cases = (usual, further) => (isExhaustive ? [...usual, ...further] : usual);

/** The details of a journey that only `all` runs: a long one, off the main uses of the page. */
export const daily = { tag: "@daily" };
