/** @module Adapts links to a registry, which has only a few pages of Conn3x's own documentation. */
import { posix } from "node:path";

/**
 * Points each link to a page that the registry lacks to the guide with the same file name. If there is no such guide,
 * only the text of the link remains.
 *
 * @param path the path of the page that contains `text`
 * @param paths the paths of all pages in the registry
 */
export const rewriteLinks = (text: string, path: string, paths: ReadonlySet<string>): string =>
  text.replace(
    /\[([^[\]]+)\]\((?!https:)([^)#]+\.md)(?:#[^)]*)?\)/g,
    (link, label: string, target: string) => {
      const directory = posix.dirname(path);
      if (paths.has(posix.join(directory, target))) return link;
      const guide = `guides/${posix.basename(target)}`;
      return paths.has(guide) ? `[${label}](${posix.relative(directory, guide)})` : label;
    },
  );
