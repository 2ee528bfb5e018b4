/** Tests the comparison of a checkout with the history, for two clones that share a state. */
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { beforeAll, expect, onTestFinished, test, vi } from "vitest";
import { listFilesBelow } from "../../support/list-files.ts";
import { bundleReusedProgram, type Program } from "../../support/program.ts";
import { testSeed } from "../../support/seed.ts";

vi.setConfig({ testTimeout: 180_000 });

let program: Program;
beforeAll(async () => {
  program = await bundleReusedProgram();
}, 180_000);

/** Each step exists while its file has content. The file of `c` belongs to a module outside the configuration. */
const files = { a: "site/a", b: "site/b", c: "module/c" } as const;
type Step = keyof typeof files;
const steps = Object.keys(files) as Step[];

function createTeam() {
  const root = mkdtempSync(join(tmpdir(), "conn3x-outdated-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  let clock = 1_700_000_000;
  const sh = (clone: string, script: string): string => {
    const date = `${++clock} +0000`;
    const env = { PATH: process.env.PATH, HOME: root, GIT_AUTHOR_DATE: date, GIT_COMMITTER_DATE: date };
    return execFileSync("sh", ["-ec", script], { cwd: join(root, clone), env, stdio: "pipe" })
      .toString()
      .trim();
  };
  const step = (name: Step) => `step "${name}" {
    for_each = toset(compact([file("\${path.module}/${name}") == "" ? "" : "x"]))
    file {\npath = "${root}/host/${name}"\ncontent = file("\${path.module}/${name}")\n}\n}\n`;
  for (const directory of ["alice/site", "alice/module", "host"])
    mkdirSync(join(root, directory), { recursive: true });
  const texts = {
    ".gitconfig": "[user]\nname = a\nemail = a@b\n[init]\ndefaultBranch = main\n[pull]\nrebase = false\n",
    "alice/site/backend.tf": `terraform {\nbackend "local" {\npath = "${root}/state"\n}\n}\n`,
    "alice/site/main.circuit.hcl": `circuit "web" {
      hosts = { web1 = { address = "here", exec_command = ["env"] } }
      ${step("a")}${step("b")}module "m" {\nsource = "../module"\n}\n}\n`,
    "alice/module/main.circuit.hcl": `circuit "m" {\n${step("c")}}\n`,
    ...Object.fromEntries(steps.map((name) => [`alice/${files[name]}`, "0"])),
  };
  for (const [name, text] of Object.entries(texts)) writeFileSync(join(root, name), text);
  sh("alice", "git init -q; git add .; git commit -qm start; git clone -q . ../bob");
  const read = (path: string) =>
    listFilesBelow(join(root, path, "..")).includes(path.slice(-1))
      ? readFileSync(join(root, path), "utf8")
      : "";
  /** Both clones have the same user and machine, so only `CI` makes them different people. */
  const run = async (clone: string, line: string, env: Record<string, string> = { CI: "true" }) => {
    const { status, stdout, stderr } = await program.run(line.split(" "), {
      cwd: join(root, clone, "site"),
      env,
    });
    return { status, output: stdout + stderr };
  };
  const apply = async (clone: string, options = "") => {
    const { status, output } = await run(clone, `apply -auto-approve -json ${options}`.trim());
    const found = output
      .split("\n")
      .flatMap((line) => (line.startsWith("{") && JSON.parse(line).diagnostic) || []);
    const warned = found.find(({ code }) => code === "checkout-lacks-changes")?.detail ?? "";
    const isRefused = found.some(({ code }) => code === "outdated-checkout");
    expect(status, output).toBe(isRefused ? 1 : 0);
    return { warned: steps.filter((name) => warned.includes(`${name}["x"] on web1`)), isRefused };
  };
  const commit = (clone: string, name: Step, text: string) =>
    sh(clone, `printf '${text}' >${files[name]}; git commit -qam edit --allow-empty`);
  return { root, sh, read, run, apply, commit };
}

const silent = { warned: [], isRefused: false };

/** Returns a team in which Alice has removed the step `a` and applied that, and Bob has not pulled. */
async function offboard() {
  const team = createTeam();
  await team.apply("alice");
  team.commit("alice", "a", "");
  await team.apply("alice");
  return team;
}

const operation = fc.record({
  clone: fc.constantFrom("alice", "bob"),
  action: fc.constantFrom("commit", "commit", "commit", "commit", "fetch", "merge", "squash", "revert"),
  step: fc.constantFrom(...steps),
  removes: fc.constantFrom(false, false, true),
  options: fc.constantFrom(undefined, "", "", "-allow-outdated"),
});
const count = Number(process.env.CONN3X_OUTDATED_SEQUENCES || 2);
const sequences = await fc.sample(fc.array(operation, { minLength: 14, maxLength: 14 }), {
  seed: testSeed,
  numRuns: count,
});

test.each(sequences.map((sequence) => ({ sequence })))(
  "generated sequence %# warns and refuses exactly when Git's ancestry requires it",
  async ({ sequence }) => {
    const { sh, read, apply, commit } = createTeam();
    const succeeds = (clone: string, script: string) =>
      sh(clone, `if ${script}; then echo yes; fi`).endsWith("yes");
    /** The clone and the commit of the run that last changed each step. */
    const latest = new Map<Step, { clone: string; id: string }>();
    const judge = (clone: string, { clone: author, id }: { clone: string; id: string }) => {
      if (succeeds(clone, `git merge-base --is-ancestor ${id} HEAD`)) return "passes";
      const hasTree = (path: string) => {
        const [tree, since] = sh(
          author,
          `git rev-parse ${id}:${path}; git log -1 --format=%ct ${id} -- ${path}`,
        ).split("\n");
        const list = `git log --format='%ct %H' | while read t c; do [ $t -lt ${since} ] || git rev-parse $c:${path}; done`;
        return sh(clone, list).includes(tree!);
      };
      if (hasTree("site") && hasTree("module")) return "passes";
      return succeeds(clone, `! git cat-file -e ${id} || git merge-base --is-ancestor HEAD ${id}`)
        ? "refuses"
        : "warns";
    };
    for (const [position, { clone, action, step, removes, options }] of sequence.entries()) {
      const fetch = `git fetch -q ../${clone === "alice" ? "bob" : "alice"} main`;
      const scripts = {
        fetch,
        merge: `${fetch}; git merge -q -X theirs --no-edit FETCH_HEAD`,
        squash: `${fetch}; git merge -q -X theirs --squash FETCH_HEAD; git commit -qm squash --allow-empty`,
        revert: "! git rev-parse -q --verify HEAD^ || git revert --no-edit -m 1 HEAD || git reset -q --hard",
      };
      if (action === "commit") commit(clone, step, removes ? "" : `v${position}`);
      else sh(clone, scripts[action]);
      if (options === undefined) continue;
      const before = steps.map((name) => read(`host/${name}`));
      const wanted = steps.map((name) => read(`${clone}/${files[name]}`));
      const edited = steps.filter((_, index) => before[index] !== wanted[index]);
      const verdicts = edited.map((name) => (latest.has(name) ? judge(clone, latest.get(name)!) : "passes"));
      const isRefused = verdicts.includes("refuses") && options === "";
      const warned = edited.filter((_, index) => verdicts[index] !== "passes");
      expect(await apply(clone, options), `operation ${position}`).toEqual({ warned, isRefused });
      expect(steps.map((name) => read(`host/${name}`))).toEqual(isRefused ? before : wanted);
      if (!isRefused)
        for (const name of edited) latest.set(name, { clone, id: sh(clone, "git rev-parse HEAD") });
    }
  },
);

test("a plan names the run and its steps, and the saved plan needs no option", async () => {
  const { run, read, apply } = await offboard();
  expect(await apply("bob")).toEqual({ warned: ["a"], isRefused: true });
  const { output } = await run("bob", "plan -out=saved");
  expect(output).toMatch(
    /\S+@\S+ applied [0-9a-f]{7} \d+s ago\. This\s+plan\s+would\s+undo\s+or\s+change:\n +web \/ a\["x"\] on web1\n/,
  );
  expect((await run("bob", "plan -format=markdown")).output).toContain("lacks changes");
  expect((await run("bob", "plan", {})).output).not.toContain("lacks changes");
  expect((await run("bob", "plan -no-exec")).output).not.toContain("lacks changes");
  expect((await run("bob", "apply saved")).status).toBe(0);
  expect(read("host/a")).toBe("0");
});

test("a squash passes without the run's commit, but a revert is not mistaken for the tree that it restores", async () => {
  const { sh, apply, commit } = await offboard();
  commit("bob", "c", "unrelated");
  commit("bob", "a", "");
  commit("bob", "a", "again");
  expect(await apply("bob")).toEqual(silent);
  sh("alice", "git pull -q -X theirs --no-edit ../bob main");
  sh("bob", "git revert --no-edit HEAD");
  expect(await apply("bob")).toEqual(silent);
  expect(await apply("alice")).toEqual({ warned: ["a"], isRefused: true });
});

test("a file outside the configuration is compared if the configuration reads it", async () => {
  const { sh, apply, commit } = createTeam();
  sh("alice", "mkdir data; git mv site/a data; ln -s ../data/a site/a; git add .; git commit -qm move");
  sh("bob", "git pull -q");
  await apply("alice");
  commit("alice", "a", "");
  await apply("alice");
  expect(await apply("bob")).toEqual({ warned: ["a"], isRefused: true });
  sh("bob", "echo unrelated >README; git add README");
  commit("bob", "a", "");
  commit("bob", "a", "after a squash");
  expect(await apply("bob")).toEqual(silent);
});

test("a shallow clone and a run with uncommitted changes get one line, and drift gets none", async () => {
  const { root, sh, run, apply } = await offboard();
  const listNotes = async (clone: string) => {
    const { status, output } = await run(clone, "apply -auto-approve");
    expect(status, output).toBe(0);
    return output.match(/^(?:Note|Warning):.*/gm) ?? [];
  };
  sh("bob", `git commit -qm two --allow-empty; git clone -q --depth=1 file://${root}/bob ../shallow`);
  expect(await listNotes("shallow")).toEqual([expect.stringContaining("shallow clone")]);
  sh("alice", "printf 0 >site/a; printf edit >site/b");
  await apply("alice");
  expect(await listNotes("bob")).toEqual([expect.stringContaining("uncommitted")]);
  sh("alice", "git checkout -q site/b; printf drift >../host/b");
  expect(await listNotes("alice")).toEqual([]);
});

test("a commit that was rebased after its run gets a notice, but the commit before an amendment is refused", async () => {
  const { sh, run, apply, commit } = await offboard();
  commit("bob", "b", "unrelated");
  sh("alice", "git pull -q --rebase ../bob main");
  sh("bob", "git pull -q --ff-only");
  commit("bob", "a", "again");
  const { status, output } = await run("bob", "apply -auto-approve");
  expect(status, output).toBe(0);
  expect(output.match(/^(?:Note|Warning):.*/gm)).toEqual([expect.stringContaining("rewritten")]);
  sh("alice", "git pull -q --ff-only ../bob main; printf amended >site/a; git commit -qa --amend --no-edit");
  await apply("alice");
  expect(await apply("bob")).toEqual({ warned: ["a"], isRefused: true });
});

test("a submodule that was not updated after a pull is refused", async () => {
  const { sh, apply } = createTeam();
  sh(".", "git config --global protocol.file.allow always; cp -r alice/module shared");
  sh("shared", "git init -q; git add .; git commit -qm start");
  sh("alice", "git rm -qr module; git submodule -q add ../shared module; git commit -qm submodule");
  sh("bob", "git config submodule.module.url $PWD/../shared; git pull -q; git submodule -q update --init");
  sh("shared", "printf new >c; git commit -qam edit");
  sh("alice", "git -C module pull -q; git commit -qam bump");
  await apply("alice");
  sh("bob", "git pull -q");
  expect(await apply("bob")).toEqual({ warned: ["c"], isRefused: true });
  sh("bob", "git submodule -q update; printf newer >module/c; git -C module commit -qam edit");
  expect(await apply("bob")).toEqual(silent);
});

test("file modes that the repository ignores are not uncommitted changes", async () => {
  const { sh, apply, commit } = createTeam();
  sh("alice", "git config core.fileMode false; chmod +x site/b");
  commit("alice", "a", "new");
  await apply("alice");
  expect(await apply("bob")).toEqual({ warned: ["a"], isRefused: true });
});

test("a forged record passes no option to Git and no control character to the terminal", async () => {
  const { root, run } = await offboard();
  const history = join(root, "state.history");
  const forge = (fields: object) => {
    for (const name of listFilesBelow(history).filter((one) => one.includes("summary"))) {
      const record = JSON.parse(readFileSync(join(history, name), "utf8"));
      writeFileSync(
        join(history, name),
        JSON.stringify({ ...record, summary: { ...record.summary, ...fields } }),
      );
    }
  };
  const option = `--output=${root}/host/forged`;
  forge({ user: "eve\u001b[2J\nError: x", trees: [{ path: option, id: option, since: 0 }] });
  const { output } = await run("bob", "plan");
  expect(output).toContain("lacks changes");
  expect(output).not.toContain("\u001b");
  expect(output).not.toMatch(/^Error/m);
  forge({ git: { commit: option, dirty: false } });
  expect((await run("bob", "plan")).output).not.toMatch(/lacks changes|Note:/);
  expect(listFilesBelow(join(root, "host"))).not.toContain("forged");
});
