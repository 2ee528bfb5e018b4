/** @module The files that the language server sees: the editor's text of open files, and the disk for the others. */
import { readdirSync, statSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import {
  type Connection,
  DidChangeWatchedFilesNotification,
  type TextDocumentPositionParams,
  TextDocuments,
} from "vscode-languageserver";
import { TextDocument } from "vscode-languageserver-textdocument";
import { readyMadeDirectory, readyMadeName, selectSourceNames } from "../../compiler/index.ts";
import { checkAccess, grantAccess } from "../../platform/files/file-access-boundary.ts";
import { readRegularSync } from "../../platform/files/read-regular.ts";
import { type Document, isGenerated, parseDocument, toOffset } from "./document.ts";

/** A syntax tree is many times larger than its text, and parsing blocks all requests. */
const maxFileBytes = 4 * 1024 * 1024;

/** A place in a document. */
export interface Cursor {
  readonly document: Document;
  readonly offset: number;
}

/** All paths are absolute. A file that is missing or that `-untrusted` forbids is treated as absent. */
export class Workspace {
  /** The folder that the editor has opened. Like all paths here, it keeps the symbolic links in the editor's spelling. */
  root = process.cwd();
  /** The text of the open files by path. */
  readonly openFiles = new Map<string, string>();
  readonly #parsed = new Map<string, Document>();
  readonly #listeners: ((path: string) => void)[] = [];

  /** @param connection the editor whose open files the workspace follows */
  constructor(connection?: Connection) {
    if (connection === undefined) return;
    const documents = new TextDocuments(TextDocument);
    documents.onDidChangeContent(({ document }) => this.setText(toPath(document.uri), document.getText()));
    documents.onDidSave(({ document }) => this.setText(toPath(document.uri), document.getText()));
    documents.onDidClose(({ document }) => this.setText(toPath(document.uri), undefined));
    documents.listen(connection);
  }

  /** Asks the editor to report changes on disk. Editors send no text for `.tf` files, which belong to another server. */
  watch(connection: Connection): void {
    connection.onDidChangeWatchedFiles(({ changes }) => {
      for (const path of changes.flatMap(({ uri }) => toPath(uri) ?? []))
        if (!this.openFiles.has(path)) this.setText(path, undefined);
    });
    const watchers = [{ globPattern: "**/*.{hcl,tf,tofu,tfvars,tf.json,tofu.json,tfvars.json}" }];
    // If the editor refuses, the next edit still finds the changes.
    connection.client.register(DidChangeWatchedFilesNotification.type, { watchers }).catch(() => {});
  }

  /** Records the text of an open file, or with undefined that it was closed. */
  setText(path: string | undefined, text: string | undefined): void {
    if (path === undefined) return;
    if (text === undefined) this.openFiles.delete(path);
    else this.openFiles.set(path, text);
    for (const listener of this.#listeners) listener(path);
  }

  /** Registers a function that is called when a file is opened, edited, saved, closed or changed on disk. */
  onChange(listener: (path: string) => void): void {
    this.#listeners.push(listener);
  }

  /** Checks whether a path is an open file, or a regular file that `-untrusted` allows. */
  hasFile(path: string): boolean {
    return this.openFiles.has(path) || findFileSize(path) !== undefined;
  }

  /** Returns undefined also for a file that is too large, unless it is open. */
  readText(path: string): string | undefined {
    if (this.openFiles.has(path)) return this.openFiles.get(path);
    if ((findFileSize(path) ?? Infinity) > maxFileBytes) return undefined;
    return attempt(() => new TextDecoder().decode(readRegularSync(path)));
  }

  /** Parses a file in HCL's native syntax. The result is the same object as long as the text is unchanged. */
  getDocument(path: string): Document | undefined {
    const text = this.readText(path);
    if (text === undefined) return undefined;
    if (this.#parsed.get(path)?.file.text !== text) this.#parsed.set(path, parseDocument(path, text));
    return this.#parsed.get(path);
  }

  /** Returns the document that a request names. */
  findDocument({ textDocument }: { readonly textDocument: { readonly uri: string } }): Document | undefined {
    const path = toPath(textDocument.uri);
    return path === undefined ? undefined : this.getDocument(path);
  }

  /** Returns the place that a request names. */
  findCursor(request: TextDocumentPositionParams): Cursor | undefined {
    const document = this.findDocument(request);
    return document && { document, offset: toOffset(document.file, request.position) };
  }

  /** Returns the sorted names in a directory, including unsaved files. Those of directories end in a slash. */
  listDirectory(directory: string): readonly string[] {
    const entries = attempt(() => {
      checkAccess(directory, "read");
      return readdirSync(directory, { withFileTypes: true });
    });
    const stored = (entries ?? []).map((entry) => `${entry.name}${entry.isDirectory() ? "/" : ""}`);
    const open = [...this.openFiles.keys()].filter((path) => dirname(path) === directory);
    return [...new Set([...stored, ...open.map((path) => basename(path))])].sort();
  }

  /** Returns the configuration files of the module in a directory, except generated files and those in JSON syntax. */
  listModuleDocuments(directory: string): readonly Document[] {
    return selectSourceNames(this.listDirectory(directory).filter((name) => !name.endsWith("/")))
      .filter((name) => !name.endsWith(".json"))
      .flatMap((name) => this.getDocument(join(directory, name)) ?? [])
      .filter(({ file }) => !isGenerated(file.text));
  }

  /** Returns the directory of a local or ready-made module that the module in `caller` calls. */
  resolveModuleSource(caller: string, source: string): string | undefined {
    const name = readyMadeName(source);
    if (name === undefined) return /^\.\.?(\/|$)/.test(source) ? resolve(caller, source) : undefined;
    grantAccess(readyMadeDirectory("."), "read", "directory");
    return readyMadeDirectory(name);
  }
}

const toPath = (uri: string): string | undefined => attempt(() => fileURLToPath(uri));

const findFileSize = (path: string): number | undefined =>
  attempt(() => {
    checkAccess(path, "read");
    const stats = statSync(path);
    return stats.isFile() ? stats.size : undefined;
  });

function attempt<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}
