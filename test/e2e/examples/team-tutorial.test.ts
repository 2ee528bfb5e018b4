/**
 * Follows `docs/tutorials/team.md` with the real sops, an S3 server and PostgreSQL on a lab host. The oracles are a
 * database login and OpenTofu, which reads the state from the bucket.
 */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { findEngines } from "../../engines/engine.ts";
import { findTestProgram } from "../../engines/programs.ts";
import { s3Keys, startS3Server } from "../../engines/s3-server.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { builtProgram } from "../../support/program.ts";
import { createLabProject, repositoryRoot } from "../circuits/lab-project.ts";

const programs = {
  conn3x: builtProgram.file,
  sops: findTestProgram("sops"),
  "age-keygen": findTestProgram("age-keygen"),
  weed: findTestProgram("weed"),
  tofu: findEngines().find(({ name }) => name === "tofu")?.program,
};

const page = readFileSync(join(repositoryRoot, "docs/tutorials/team.md"), "utf8");

/** Returns a function that runs shell commands with the variables that earlier commands exported. */
function openShell(home: string, directory: string) {
  const bin = join(home, "bin");
  mkdirSync(bin);
  for (const [name, path] of Object.entries(programs))
    if (path!.startsWith("/")) symlinkSync(path!, join(bin, name));
  writeFileSync(join(home, ".gitconfig"), "[user]\nname = test\nemail = test@example.com\n");
  writeFileSync(join(home, "exported"), "");
  const env = {
    HOME: home,
    PATH: `${bin}:${process.env.PATH}`,
    AWS_ACCESS_KEY_ID: s3Keys.access_key,
    AWS_SECRET_ACCESS_KEY: s3Keys.secret_key,
  };
  return async (commands: string): Promise<string> => {
    const script = `. ~/exported\n${commands}\nexport -p >~/exported`;
    const options = { cwd: directory, env };
    const { status, stdout, stderr } = await builtProgram.spawn(
      "bash",
      ["-eo", "pipefail", "-c", script],
      options,
    );
    expect(status, `${commands}\n${stdout}${stderr}`).toBe(0);
    return stdout + stderr;
  };
}

describeLab("the team tutorial", { timeout: 600_000 }, () => {
  const lab = labHosts(1);

  test.skipIf(Object.values(programs).includes(undefined))(
    "deploys a password from Git and rotates every key",
    async () => {
      const [host] = lab.hosts;
      const server = await startS3Server(programs.weed!);
      onTestFinished(() => server.close());
      const bucket = await server.createBucket();
      const home = mkdtempSync(join(tmpdir(), "conn3x-team-"));
      onTestFinished(() => rmSync(home, { recursive: true, force: true }));
      const project = createLabProject(join(home, "site"), lab.lab);
      const shell = openShell(home, project.directory);

      let output = "";
      async function follow(heading: string): Promise<void> {
        const section = page.split(/^## /m).find((text) => text.startsWith(heading))!;
        for (const [, name, block] of section.matchAll(/^```(?:sh|hcl (.+))\n([\s\S]*?)^```$/gm)) {
          if (name === undefined) output += await shell(block!);
          else
            project.write(
              name,
              block!
                .replace("192.0.2.5", host!.address)
                .replace(/bucket += [^}]*/, bucket.block.replace(/access_key.*/, "")),
            );
        }
      }
      const readSecret = (name: string) => shell(`sops decrypt --extract '["${name}"]' secrets.yaml`);
      const logIn = (password: string) =>
        host!.must(
          `PGPASSWORD=${password} psql -h 127.0.0.1 -U shop -Atc 'SELECT current_user' 2>&1 || true`,
        );
      /** Reads the state with OpenTofu in a new directory that has the backend and the given encryption settings. */
      const pullState = (encryption: string, passphrase: string) => {
        const directory = mkdtempSync(join(home, "tofu-"));
        writeFileSync(join(directory, "backend.tf"), project.read("backend.tf"));
        writeFileSync(join(directory, "encryption.tf"), encryption);
        // The initialisation fails to install the provider, but it has configured the backend by then.
        const commands = "tofu init -no-color -plugin-dir=. || true; tofu state pull -no-color || true";
        return shell(`(cd ${directory}; export TF_VAR_state_passphrase=${passphrase}; ${commands})`);
      };

      await follow("Encrypt the secrets");
      await follow("Apply the configuration");
      const [first, firstPassphrase] = [
        await readSecret("db_password"),
        await readSecret("state_passphrase"),
      ];
      const firstEncryption = project.read("encryption.tf");
      expect(await logIn(first)).toBe("shop\n");
      expect(await pullState(firstEncryption, firstPassphrase)).toContain("conn3x_postgresql_role");

      await follow("Rotate the database password");
      const second = await readSecret("db_password");
      expect(await logIn(second)).toBe("shop\n");
      expect(await logIn(first)).toContain("password authentication failed");

      await follow("Rotate the age key");
      expect(await shell("! SOPS_AGE_KEY_FILE=~/shop-1.key conn3x plan")).toContain("secrets.yaml");

      await follow("Rotate the state's key");
      const secondPassphrase = await readSecret("state_passphrase");
      const state = await pullState(project.read("encryption.tf"), secondPassphrase);
      expect(state).toContain("conn3x_postgresql_role");
      expect(await pullState(firstEncryption, firstPassphrase)).not.toContain("conn3x_postgresql_role");

      const clone = "git clone -q . ../clone; cd ../clone; conn3x init; conn3x plan -detailed-exitcode";
      output += await shell(`(${clone})`);
      const stored = await shell("git log -p; find . -type f -not -path './.git/*' -exec cat {} +");
      for (const secret of [first, second, firstPassphrase, secondPassphrase])
        expect(output + state + stored).not.toContain(secret);
    },
  );
});
