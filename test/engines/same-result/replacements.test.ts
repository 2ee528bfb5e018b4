/** X14: tests that a replacement under OpenTofu or Terraform keeps the old version if the new one cannot be fetched. */
import { execFileSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { reusedProgram as program } from "../../support/program.ts";
import { compileDirectory } from "../compile-directory.ts";
import { findEngines, withTitles } from "../engine.ts";
import { providerWorkspaces } from "../provider-workspaces.ts";

const open = providerWorkspaces();

/** Serves the files of a directory, and returns its URL and the requested paths. */
async function serve(directory: string) {
  const requests: string[] = [];
  const server = createServer(({ url }, response) => {
    const path = join(directory, url!.split("?")[0]!);
    requests.push(url!);
    if (existsSync(path)) response.end(readFileSync(path));
    else response.writeHead(404).end();
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  onTestFinished(() => void server.close());
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, requests };
}

/** Publishes a version as a file, an archive and a Git repository. */
const publish = `mkdir -p "origin/$1" && cd "origin/$1" && printf %s "$1" >text && tar -cf app.tar text &&
  git init -q -b main . && git add text && git -c user.name=test -c user.email=test@example.org commit -q -m "$1" &&
  git update-server-info`;

describe.each(withTitles(findEngines()))("%s", { timeout: 300_000 }, (_, engine) => {
  test.each([
    ["directly", false],
    ["with -engine", true],
  ])("%s: keeps the old version until the new one has been fetched", async (_, isDriven) => {
    const workspace = open(engine, {});
    const { directory } = workspace;
    const { url, requests } = await serve(join(directory, "origin"));
    const checksum = (version: string) =>
      `sha256:${execFileSync("sha256sum", { input: version }).toString().slice(0, 64)}`;
    const apply = async (version: string, status: number) => {
      const step = (name: string, kind: string, settings: string) =>
        `step "${name}" {\n${kind} {\npath = "${directory}/${name}-${version}"\n${settings}\n}\n}\n`;
      const archiveUrl = `url = "${url}/${version}/app.tar"`;
      const circuits = Object.entries({
        download: step(
          "file",
          "download",
          `url = "${url}/${version}/text"\nchecksum = "${checksum(version)}"`,
        ),
        archive: step("unpacked", "archive", archiveUrl),
        git: step("checkout", "git", `url = "${url}/${version}/.git"\nref = "main"`),
        supplied:
          step("tar", "download", archiveUrl) +
          step("supplied", "archive", `host_source = "${directory}/tar-${version}"`),
      }).map(
        ([host, steps]) =>
          `circuit "${host}" {\nhosts = { ${host} = "${host}" }\nssh { transport = "local" }\n${steps}}\n`,
      );
      workspace.write("main.circuit.hcl", circuits.join(""));
      await compileDirectory(directory);
      const result = await (isDriven
        ? program.run(["apply", "-auto-approve", `-engine=${engine.program}`], {
            cwd: directory,
            env: { TF_CLI_CONFIG_FILE: "/dev/null" },
          })
        : workspace.apply());
      const output = (result.stdout + result.stderr).replace(/[\s│]+/g, " ");
      expect(result.status, output).toBe(status);
      return output;
    };
    const read = (version: string) =>
      [`file-${version}`, ...["unpacked", "checkout", "supplied"].map((name) => `${name}-${version}/text`)]
        .map((name) => join(directory, name))
        .map((path) => existsSync(path) && readFileSync(path, "utf8"));

    execFileSync("sh", ["-c", publish, "sh", "1"], { cwd: directory });
    await apply("1", 0);
    const output = await apply("2", 1);
    expect(read("1")).toEqual(["1", "1", "1", "1"]);
    expect(output).toContain("The old object was not deleted.");

    execFileSync("sh", ["-c", publish, "sh", "2"], { cwd: directory });
    requests.length = 0;
    await apply("2", 0);
    expect(read("2")).toEqual(["2", "2", "2", "2"]);
    expect(read("1")).toEqual([false, false, false, false]);
    expect(requests.filter((path) => path === "/2/text")).toHaveLength(1);
  });
});
