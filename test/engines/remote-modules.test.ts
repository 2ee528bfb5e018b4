/** Compares how OpenTofu and Conn3x resolve module sources, and checks that external engines use the pinned content. */
import { execFileSync } from "node:child_process";
import { cpSync, rmSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { useModuleProject, versionModule } from "../integration/modules/module-project.ts";
import { git, publish, writeFiles } from "../integration/modules/module-server.ts";
import { findEngines, withTitles } from "./engine.ts";

const project = useModuleProject();

describe.each(withTitles(findEngines()))("%s", { timeout: 300_000 }, (_, { name, program }) => {
  async function runEngine(status: number, command: string, cwd = project.directory): Promise<string> {
    const env = {
      HOME: project.home,
      TF_CLI_CONFIG_FILE: "/dev/null",
      CHECKPOINT_DISABLE: "1",
      ...project.server.env,
    };
    const outcome = await project.program.spawn(program, [...command.split(" "), "-no-color"], { cwd, env });
    expect(outcome.status, outcome.stdout + outcome.stderr).toBe(status);
    return outcome.stdout + outcome.stderr;
  }

  if (name === "tofu")
    test("resolves each form of a source to the same module as Conn3x", async () => {
      const { served, server, home } = project;
      const repository = join(served, "team/lib.git");
      const release = (version: string, tag: string) =>
        publish(
          repository,
          {
            ...versionModule(version),
            ...versionModule(`${version} a`, "a"),
            ...versionModule(`${version} b`, "a/b"),
          },
          tag,
        );
      const first = release("first", "v1");
      git(repository, "tag", "both");
      release("second", "v2+build");
      for (const branch of ["both", "feature/x"]) git(repository, "branch", branch);
      release("third", "v3");
      git(repository, "archive", "-o", join(served, "lib.zip"), "v1");
      git(repository, "archive", "-o", join(served, "lib.tgz"), "--prefix=lib-3/", "v3");
      cpSync(join(served, "lib.tgz"), join(served, "download"));
      const md5 = String(execFileSync("md5sum", [join(served, "lib.zip")])).slice(0, 32);
      const https = `https://${server.host}`;
      server.routes.set("/vanity", (_, response) =>
        response.writeHead(200, { "X-Terraform-Get": `${https}/lib.tgz//*/a` }).end(),
      );
      // Git maps these exact prefixes to the local repositories, so any other spelling fails.
      const prefixes = ["https://github.com/", "ssh://git@git.invalid/", "ssh://me@git.invalid:2222/"];
      const rules = prefixes.map((prefix) => `insteadOf = ${prefix}\n`).join("");
      writeFiles(home, { ".gitconfig": `[url "file://${served}/"]\n${rules}` });
      const lib = `git::${https}/team/lib.git`;
      const sources = [
        ...[
          "",
          "//a",
          "//a/b/../b/?ref=v1",
          "?ref=both",
          "?ref=feature/x",
          "?ref=v2%2Bbuild",
          "?ref=v1&depth=1",
        ].map((end) => lib + end),
        ...[first, first.slice(0, 8), "refs/tags/v1", "origin/feature/x"].map((ref) => `${lib}?ref=${ref}`),
        `git::file://${repository}//a?ref=v1`,
        `git::${repository}//a`,
        "github.com/team/lib",
        "github.com/team/lib/a?ref=v1",
        "github.com/team/lib.git/a//b?ref=feature/x",
        "git@git.invalid:team/lib.git//a?ref=v1",
        "git::git@git.invalid:/team/lib.git",
        "git::ssh://me@git.invalid:2222/team/lib.git//a",
        `${https}/lib.zip`,
        `${https}/lib.zip//a?checksum=md5:${md5}`,
        `${https}/lib.tgz//*/a`,
        `${https}/download//lib-3?archive=tar.gz`,
        `${https}/vanity//b`,
      ];
      const calls = sources.map((source, index) => `module "m${index}" {\n source = "${source}"\n}\n`);
      const values = sources.map((source, index) => `"${source}" = module.m${index}.version\n`);
      const files = { "main.tf": `${calls.join("")}output "all" {\n value = {\n${values.join("")}}\n}\n` };
      const oracle = join(home, "oracle");
      for (const directory of [oracle, project.directory]) writeFiles(directory, files);
      for (const command of ["init", "apply -auto-approve"]) await runEngine(0, command, oracle);
      for (const command of ["init", "apply -auto-approve"]) await project.run(0, command);
      const expected = JSON.parse(await runEngine(0, "output -json", oracle)).all.value;
      expect(Object.keys(expected)).toHaveLength(sources.length);
      expect(JSON.parse(await project.run(0, "output -json")).all.value).toEqual(expected);
    });

  test.each(["main.tf", "main.circuit.hcl", "a_override.tf"])(
    "uses the pinned content for a source in %s after the tag has moved",
    async (file) => {
      const repository = join(project.served, "lib.git");
      const source = `git::https://${project.server.host}/lib.git`;
      const outer = `module "inner" {\n source = "${source}//inner?ref=v0"\n}\noutput "version" {\n value = "\${module.inner.version} \${path.module}"\n}\n`;
      publish(repository, versionModule("one", "inner"), "v0");
      publish(repository, { "main.tf": outer });
      project.call(file === "a_override.tf" ? "example.invalid/a/b/c" : `${source}?ref=v1`);
      if (file === "a_override.tf")
        project.write({ [file]: `module "m" {\n source = "${source}?ref=v1"\n}\n` });
      else if (file !== "main.tf") {
        project.write({ [file]: project.read("main.tf") });
        rmSync(join(project.directory, "main.tf"));
      }
      await project.run(0, "init");
      for (const tag of ["v0", "v1"]) publish(repository, versionModule("moved", "inner"), tag);
      project.forget();
      await project.run(0, `init -engine=${program} -lockfile=readonly`);
      project.server.requests.length = 0;
      expect(await project.run(0, `apply -auto-approve -engine=${program}`)).toContain(
        '"one .conn3x/modules/m"',
      );
      await project.run(0, "plan -detailed-exitcode");
      await project.run(0, "compile -format=json");
      await project.run(0, `plan -detailed-exitcode -engine=${program}`);
      expect(project.server.requests).toEqual([]);
    },
  );

  test("runs a module that was published without its sources, which the embedded engine refuses", async () => {
    const repository = join(project.served, "lib.git");
    writeFiles(repository, { "main.circuit.hcl": versionModule("one")["./main.tf"]! });
    await project.run(0, "compile -module", { cwd: repository });
    rmSync(join(repository, "main.circuit.hcl"));
    publish(repository, {});
    project.call(`git::file://${repository}`);
    expect(await project.run(1, "init")).toContain("published without its .circuit.hcl files");
    await project.run(0, `init -engine=${program}`);
    expect(await project.run(0, `plan -engine=${program}`)).toContain('version = "one"');
    project.write({
      ".conn3x/modules/m/main.circuit.tf": project
        .read(".conn3x/modules/m/main.circuit.tf")
        .replace("one", "two"),
    });
    expect(await project.run(1, `plan -engine=${program}`)).toContain("Installed module does not match");
  });
});
