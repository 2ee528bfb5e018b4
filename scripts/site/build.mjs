/**
 * `npm run site [-- DIRECTORY]` builds the documentation as a static site with search. It requires mdBook 0.5 on the PATH.
 * The site contains the README and every file that is reachable from it through links. A link to a missing file fails the build.
 * The table of contents follows the headings and lists in docs/README.md.
 */
import { spawnSync } from "node:child_process";
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, extname, join, relative, resolve } from "node:path";

const root = join(import.meta.dirname, "../..");
const target = resolve(process.env.INIT_CWD ?? "", process.argv[2] ?? join(root, "site"));
/** Matches code, which must not be rewritten, or captures the path of a relative link. */
const codeOrLink = /^```[\s\S]*?^```$|`[^`\n]*`|(?<=\]\()(?![a-z]+:)([^)#\s]+)/gm;
const documentationIndex = "docs/README.md";

const read = (path) => readFileSync(join(root, path), "utf8");
const isDirectory = (path) => statSync(join(root, path)).isDirectory();
const isImage = (path) => /\.(png|svg)$/.test(path);

// mdBook empties its destination.
if (existsSync(target) && readdirSync(target).length > 0 && !existsSync(join(target, "toc.html")))
  fail(`Refusing to overwrite ${target}: it is not empty and does not contain a previously built site.`);
const book = mkdtempSync(join(tmpdir(), "conn3x-site-"));
process.on("exit", () => rmSync(book, { recursive: true }));
cpSync(import.meta.dirname, book, { recursive: true });
write("SUMMARY.md", summary(writePages()));
const { status, error } = spawnSync("mdbook", ["build", book, "--dest-dir", target], { stdio: "inherit" });
if (error)
  fail('Failed to start mdbook. Install it with "cargo install mdbook", or from Homebrew or conda-forge.');
process.exitCode = status ?? 1;

/**
 * Writes a page for each reachable file into the book's source directory.
 * @returns {Map<string, string>} the title of each page, by its path
 */
function writePages() {
  const titles = new Map();
  const sources = new Set(["README.md", documentationIndex]);
  const follow = (text, from) =>
    text.replace(codeOrLink, (code, link) => {
      if (link === undefined) return code;
      const source = linkedSource(from, link);
      sources.add(source);
      return relative(dirname(getPagePath(from)), getPagePath(source));
    });
  for (const source of sources) {
    if (isImage(source)) {
      cpSync(join(root, source), join(book, "src", source));
      continue;
    }
    const text =
      source.endsWith(".md") || isDirectory(source)
        ? follow(renderMarkdown(source), source)
        : renderListing(source);
    write(getPagePath(source), text);
    titles.set(getPagePath(source), /^# (.+)/m.exec(text)?.[1].replaceAll("`", "") ?? source);
  }
  return titles;
}

function linkedSource(from, link) {
  const path = join(dirname(getPagePath(from)), link).replace(/\/$/, "");
  if (!existsSync(join(root, path))) fail(`${from} links to ${link}, which does not exist.`);
  return existsSync(join(root, path, "README.md")) ? join(path, "README.md") : path;
}

function getPagePath(source) {
  if (isDirectory(source)) return join(source, "index.md");
  return source.endsWith(".md") || isImage(source)
    ? source.replace(/README\.md$/, "index.md")
    : `${source}.md`;
}

function renderMarkdown(source) {
  // mdBook would treat the file name after a code block's language as a CSS class.
  if (!isDirectory(source)) return read(source).replace(/^(```\w+) .+$/gm, "$1");
  const names = readdirSync(join(root, source)).filter((name) => !/^(\..*|node_modules|dist)$/.test(name));
  return [`# ${basename(source)}\n`, ...names.map((name) => `- [${name}](${name})`)].join("\n");
}

function renderListing(source) {
  return `# ${basename(source)}\n\n~~~~${extname(source).slice(1) || "text"}\n${read(source).trimEnd()}\n~~~~\n`;
}

/**
 * Reads the parts of the site from the documentation index. Each second-level heading starts a part, and the first link of each
 * list item is a page in that part.
 * @returns {{ title: string, pages: string[] }[]}
 */
function readParts() {
  return read(documentationIndex)
    .split(/^## /m)
    .slice(1)
    .map((section) => ({
      title: section.split("\n")[0],
      pages: [...section.matchAll(/^- \[.+?\]\(([^)#]+)/gm)].map(([, link]) =>
        getPagePath(linkedSource(documentationIndex, link)),
      ),
    }));
}

/**
 * Returns mdBook's table of contents. A page that the documentation index does not list is nested under the index page of its
 * nearest folder. If no such folder exists, the page is added to the end of the last part.
 */
function summary(titles) {
  const parts = readParts();
  const frontPages = ["index.md", getPagePath(documentationIndex)];
  const listed = new Set([...frontPages, ...parts.flatMap(({ pages }) => pages)]);
  const unlisted = [...titles.keys()].filter((page) => !listed.has(page)).sort();
  const findParent = (page, folder = dirname(page)) => {
    const index = join(folder, "index.md");
    if (frontPages.includes(index)) return undefined;
    return index !== page && titles.has(index) ? index : findParent(page, dirname(folder));
  };
  const children = (parent) => unlisted.filter((page) => findParent(page) === parent);
  const link = (page) => `[${titles.get(page)}](${page})`;
  const entry = (page) => [
    `- ${link(page)}`,
    ...children(page)
      .flatMap(entry)
      .map((line) => `  ${line}`),
  ];
  return [
    "[Overview](index.md)",
    link(getPagePath(documentationIndex)),
    ...parts.flatMap(({ title, pages }) => [`\n# ${title}\n`, ...pages.flatMap(entry)]),
    ...children(undefined).flatMap(entry),
  ].join("\n");
}

function write(page, text) {
  mkdirSync(dirname(join(book, "src", page)), { recursive: true });
  writeFileSync(join(book, "src", page), text);
}

function fail(message) {
  process.stderr.write(`${message}\n`);
  process.exit(1);
}
