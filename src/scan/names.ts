/** @module Derives identifiers and local file names from strings of a host. */

/** Converts any string to an identifier that is valid for a step, a handler and a variable. */
export function toIdentifier(text: string): string {
  const words = text.toLowerCase().match(/[a-z\d]+/g) ?? ["unnamed"];
  return [...new Set(words)].join("_").slice(0, 60).replace(/_$/, "").replace(/^\d/, "n$&");
}

/** Converts any string to the name of a file that is not hidden and stays in its directory. */
export const toFileName = (text: string): string =>
  text
    .replace(/[^\w.@+-]/g, "_")
    .slice(-100)
    .replace(/^[.-]|^$/, "_");

/** Returns the words that identify a path, such as `nginx sites-available shop` for a site of nginx. */
export function describePath(path: string): string {
  const parts = path
    .replace(/^\/(?:etc\/systemd\/system|etc|usr\/local|usr|var\/lib|var)\//, "")
    .split("/")
    .filter(Boolean);
  return (parts.length > 3 ? [parts[0], ...parts.slice(-2)] : parts).join(" ").replace(/\.d /g, " ");
}
