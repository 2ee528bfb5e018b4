/** @module Sets up a module server and an empty configuration directory for each test of a file. */
import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeAll, beforeEach, expect } from "vitest";
import { bundleProgram, type Program, type RunOptions } from "../../support/program.ts";
import { type Files, type ModuleServer, startModuleServer, writeFiles } from "./module-server.ts";

export interface ModuleProject {
  /** The home directory of the program, which contains the other directories. */
  home: string;
  /** The directory that the server publishes. */
  served: string;
  /** The configuration directory. */
  directory: string;
  server: ModuleServer;
  program: Program;
  write(files: Files): void;
  read(name: string): string;
  /** Writes a configuration that calls the source as module `m` and outputs its `version`. */
  call(source: string): void;
  /** Runs a command line, checks its exit code, and returns its output with each run of whitespace as one space. */
  run(status: number | undefined, command: string, options?: RunOptions): Promise<string>;
  /** Returns the `modules` section of the lock file. */
  pins(): Record<string, { name: string; checksum: string; commit?: string }>;
  /** Removes the installed modules, as on another machine. */
  forget(): void;
}

/** Returns the files of a module whose output `version` is the given string. */
export const versionModule = (version: string, folder = "."): Files => ({
  [`${folder}/main.tf`]: `output "version" {\n  value = "${version}"\n}\n`,
});

export function useModuleProject(): ModuleProject {
  const project = {
    write: (files) => writeFiles(project.directory, files),
    read: (name) => readFileSync(join(project.directory, name), "utf8"),
    call: (source) =>
      project.write({
        "main.tf": `module "m" {\n  source = "${source}"\n}\noutput "version" {\n  value = module.m.version\n}\n`,
      }),
    async run(expected, command, options = {}) {
      const env = {
        HOME: project.home,
        TF_CLI_CONFIG_FILE: "/dev/null",
        ...project.server.env,
        ...options.env,
      };
      const { status, stdout, stderr } = await project.program.run(command.split(" "), {
        cwd: project.directory,
        ...options,
        env,
      });
      expect(status, stdout + stderr).toBe(expected);
      return (stdout + stderr).replace(/[\s│]+/g, " ");
    },
    pins: () => JSON.parse(project.read("conn3x.lock.json")).modules,
    forget: () => rmSync(join(project.directory, ".conn3x"), { recursive: true }),
  } as ModuleProject;
  beforeAll(async () => {
    project.program = await bundleProgram();
  }, 120_000);
  beforeEach(async () => {
    project.home = realpathSync(mkdtempSync(join(tmpdir(), "conn3x-modules-")));
    project.served = join(project.home, "served");
    project.directory = join(project.home, "work");
    mkdirSync(project.directory);
    project.server = await startModuleServer(project.served);
  });
  afterEach(() => {
    project.server.close();
    rmSync(project.home, { recursive: true });
  });
  return project;
}
