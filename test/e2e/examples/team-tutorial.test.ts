/**
 * Follows the guides to secrets and the state as a team does, with the real sops, an S3 server and PostgreSQL on a lab
 * host. The oracles are a database login and OpenTofu, which reads the state from the bucket.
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

/** Returns the code blocks with the given info string in a section of a guide. */
function readBlocks(guide: string, heading: string, info: string): readonly string[] {
  const page = readFileSync(join(repositoryRoot, "docs/guides", guide), "utf8");
  const section = page.split(/^## /m).find((text) => text.startsWith(heading))!;
  return [...section.matchAll(/^```(.+)\n([\s\S]*?)^```$/gm)]
    .filter((block) => block[1] === info)
    .map((block) => block[2]!);
}

const circuit = (address: string): string => `circuit "db" {
  hosts = { db1 = "${address}" }
  ssh {
    user   = "deploy"
    become = true
  }
  module "postgresql" {
    source        = "conn3x//postgresql"
    major_version = 15
    roles         = { shop = {} }
    passwords     = { shop = provider::conn3x::sops("secrets.yaml").db.password }
    databases     = { shop = { owner = "shop" } }
    access        = [{ database = "shop", role = "shop", from = "127.0.0.1/32" }]
  }
}
`;

/** Stores a new passphrase for the state in the sops file, and exports it. */
const createPassphrase = `printf '"p%s"' "$(openssl rand -hex 24)" | sops set --value-stdin secrets.yaml '["passphrase"]'
export TF_VAR_passphrase=$(sops decrypt --extract '["passphrase"]' secrets.yaml)`;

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

describeLab("a team that shares secrets and the state", { timeout: 600_000 }, () => {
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
      async function run(commands: string): Promise<void> {
        output += await shell(commands);
      }
      const readSecret = (path: string) => shell(`sops decrypt --extract '${path}' secrets.yaml`);
      const readPassword = () => readSecret('["db"]["password"]');
      const readPassphrase = () => readSecret('["passphrase"]');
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
        return shell(`(cd ${directory}; export TF_VAR_passphrase=${passphrase}; ${commands})`);
      };

      const [backend] = readBlocks("state.md", "Share the state", "hcl backend.tf");
      const [migrating] = readBlocks("state.md", "Encrypt the state", "hcl encryption.tf");
      const firstEncryption = migrating!.replace(/fallback \{.*?\}/s, "enforced = true");
      project.write("main.circuit.hcl", circuit(host!.address));
      project.write(
        "backend.tf",
        backend!.replace(/bucket += [^}]*/, bucket.block.replace(/access_key.*/, "")),
      );
      project.write("encryption.tf", firstEncryption);
      project.write(".gitignore", ".conn3x\n.terraform\n");
      await run(
        `git init -q\n${readBlocks("secrets.md", "Read secrets from a sops file", "sh")[0]}${createPassphrase}`,
      );
      await run("conn3x init; conn3x apply -auto-approve; git add .; git commit -qm Deploy");
      const [first, firstPassphrase] = [await readPassword(), await readPassphrase()];
      expect(await logIn(first)).toBe("shop\n");
      expect(await pullState(firstEncryption, firstPassphrase)).toContain("conn3x_postgresql_role");

      const [rotatePassword, rotateAgeKey] = readBlocks("secrets.md", "Rotate a secret or a key", "sh");
      await run(`${rotatePassword!.replace("conn3x apply", "$& -auto-approve")}git commit -qam Password`);
      const second = await readPassword();
      expect(await logIn(second)).toBe("shop\n");
      expect(await logIn(first)).toContain("password authentication failed");

      await run(`${rotateAgeKey}conn3x plan -detailed-exitcode; git commit -qam Age`);
      expect(await shell("! SOPS_AGE_KEY_FILE=~/shop-1.key conn3x plan")).toContain("secrets.yaml");

      const [rotating] = readBlocks("state.md", "Rotate the key", "hcl encryption.tf");
      project.write("encryption.tf", rotating!);
      await run(
        `export TF_VAR_old_passphrase=$TF_VAR_passphrase\n${createPassphrase}\nconn3x apply -auto-approve`,
      );
      project.write("encryption.tf", firstEncryption.replaceAll("first", "second"));
      await run(
        "unset TF_VAR_old_passphrase; conn3x plan -detailed-exitcode; conn3x history; git commit -qam State",
      );
      const secondPassphrase = await readPassphrase();
      const state = await pullState(project.read("encryption.tf"), secondPassphrase);
      expect(state).toContain("conn3x_postgresql_role");
      expect(await pullState(firstEncryption, firstPassphrase)).not.toContain("conn3x_postgresql_role");

      const clone = "git clone -q . ../clone; cd ../clone; conn3x init; conn3x plan -detailed-exitcode";
      await run(`(${clone})`);
      const stored = await shell("git log -p; find . -type f -not -path './.git/*' -exec cat {} +");
      for (const secret of [first, second, firstPassphrase, secondPassphrase])
        expect(output + state + stored).not.toContain(secret);
    },
  );
});
