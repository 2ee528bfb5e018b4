import { basename, dirname, isAbsolute, join } from "node:path";
import { decodeText, isEncodingError } from "../../../diagnostics/decode-text.ts";
import { systemErrorSentence } from "../../../diagnostics/system-error.ts";
import { checkConfiguredPath } from "../../../platform/files/file-access-boundary.ts";
import { readRegularSync } from "../../../platform/files/read-regular.ts";
import { isInside, resolvePath } from "../../../platform/files/resolve-path.ts";
import { reserveString, spend } from "../python/budget.ts";
import { Marker } from "../python/marker.ts";

/** Returns the content of a file. It throws a system error, with the code `ENOENT` if the file does not exist. */
export type FileReader = (path: string) => Uint8Array;

export interface TemplateFile {
  readonly path: string;
  readonly text: string;
}

const readConfiguredFile: FileReader = (path) => {
  checkConfiguredPath(path, "read");
  return readRegularSync(path);
};

/** The cost of looking for a file, in units of the budget. */
const readCost = 2000;

/** The directories from which a template may read files. Each file is read once. */
export class SearchPath {
  private readonly directories: readonly string[];
  private readonly readFile: FileReader;
  private readonly files = new Map<string, TemplateFile | undefined>();
  private roots: readonly string[] | undefined;

  constructor(directories: readonly string[], readFile: FileReader = readConfiguredFile) {
    this.directories = directories;
    this.readFile = readFile;
  }

  /** Returns the search path of a template file, which ends with the file's own directory. */
  static forTemplate(path: string, directories: readonly string[] = [], readFile?: FileReader): SearchPath {
    return new SearchPath([...directories, dirname(path)], readFile);
  }

  /** Reads the template that the caller of the engine has named, which need not be in the search path. */
  readMain(path: string): TemplateFile {
    const file = this.read(path, false);
    if (!file)
      throw new Marker(
        "file",
        `The template does not exist or is not a file. In a module, start the path with \${path.module}.`,
      );
    return file;
  }

  /**
   * Finds the file for an `include`, `import` or `extends` tag. Like Jinja2, it treats an absolute name as relative.
   * @param firstDirectory a directory inside the search path that is searched first
   */
  findTemplate(name: string, firstDirectory?: string): TemplateFile | undefined {
    if (name.split("/").includes("..")) return undefined;
    return this.findFirst([
      ...(firstDirectory ? [join(firstDirectory, name)] : []),
      ...this.expand(name, "templates"),
    ]);
  }

  /** Finds the file for a lookup. In each directory, it tries the subdirectory first. */
  findForLookup(name: string, subdirectory: "files" | "templates"): TemplateFile | undefined {
    if (name.startsWith("~")) throw outsideError();
    if (isAbsolute(name)) return this.read(name, true);
    return this.findFirst(this.expand(name, name.split("/")[0] === subdirectory ? "" : subdirectory));
  }

  private expand(name: string, subdirectory: string): string[] {
    return this.directories.flatMap((directory) => [
      join(directory, subdirectory, name),
      join(directory, name),
    ]);
  }

  private findFirst(paths: readonly string[]): TemplateFile | undefined {
    for (const path of paths) {
      const file = this.read(path, true);
      if (file) return file;
    }
    return undefined;
  }

  private read(path: string, isConfined: boolean): TemplateFile | undefined {
    if (this.files.has(path)) return this.files.get(path);
    spend(readCost + path.length);
    let file: TemplateFile | undefined;
    try {
      if (path.includes("\0")) return undefined;
      if (isConfined) this.checkInside(path);
      const bytes = this.readFile(path);
      reserveString(bytes.length);
      file = { path, text: decodeText(bytes, { keepsMark: true }) };
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      if (code === undefined) throw error;
      // The path may be a secret value unless the file exists.
      const name = isEncodingError(error) ? basename(path) : "a file";
      if (!["ENOENT", "ENOTDIR", "EISDIR"].includes(code))
        throw new Marker("file", `Failed to read ${name}: ${systemErrorSentence(error)}`);
    }
    this.files.set(path, file);
    return file;
  }

  private checkInside(path: string): void {
    this.roots ??= this.directories.map((directory) => resolvePath(directory).target);
    const { target } = resolvePath(path);
    const root = this.roots.find((directory) => isInside(target, directory));
    if (root === undefined || target.slice(root.length).split("/").includes(".git")) throw outsideError();
  }
}

const outsideError = (): Marker =>
  new Marker(
    "file",
    "The file is outside the search path. Move the file, or add its directory to the search path.",
  );
