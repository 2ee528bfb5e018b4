/** Runs the scripts that save and restore the files of a handler (rule C24) in each shell, and with the programs of BusyBox. */
import { execFileSync, spawnSync } from "node:child_process";
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { dirname } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import * as store from "../../../src/host/shell/restore/restore-store.ts";
import { lines, raw, type Script } from "../../../src/host/shell/script.ts";
import { slowCommandFunction } from "../../../src/host/shell/slow-command-signal.ts";

const isInstalled = (name: string) => spawnSync("sh", ["-c", `command -v ${name}`]).status === 0;
const isRoot = process.getuid!() === 0;
const stores = { stores: ["web"], owned: ["a", "b"] };

let root: string;
beforeEach(() => {
  root = fs.realpathSync(fs.mkdtempSync(`${tmpdir()}/restore-`));
  fs.chmodSync(root, 0o755);
  fs.mkdirSync(`${root}/lib`);
});
afterEach(() => fs.rmSync(root, { recursive: true, force: true }));

const at = (name: string) => `${root}/etc/${name}`;
const read = (name: string) => fs.readFileSync(at(name), "utf8");
let time = 1_000_000;
/** Each version gets another modification time, because the clock of a file system is coarse. */
function write(name: string, content: string): void {
  fs.mkdirSync(dirname(at(name)), { recursive: true });
  fs.writeFileSync(at(name), content);
  time++;
  fs.utimesSync(at(name), time, time);
}
const listMarkers = (name = "web") =>
  fs.readdirSync(`${root}/lib/conn3x-restore/${name}`).filter((file) => file.split(".").length === 4);

const save = (names: readonly string[], more: Partial<store.SavingStep> = {}, where = stores) =>
  store.saveFiles(where, [
    { step: "a", from: "r1", mode: "write", paths: names.map(at), isPublic: true, ...more },
  ]);
const finish = (step = "a", where = stores) =>
  store.finishSteps(where, [{ step, state: "saved", from: "r1", to: "r2" }]);

describe.each(["dash", "bash", "busybox"].filter(isInstalled))("with %s", (shell) => {
  function spawn(body: Script, prefix: readonly string[] = []) {
    const env = { PATH: process.env.PATH, CONN3X_DEMO_ROOT: `${root}/lib` };
    if (shell === "busybox") {
      env.PATH = `${root}/bin`;
      if (fs.mkdirSync(env.PATH, { recursive: true }))
        execFileSync("sh", ["-c", `"$(command -v busybox)" --install -s ${env.PATH}`]);
    }
    const [program, ...args] = [...prefix, shell === "busybox" ? `${env.PATH}/sh` : shell];
    return spawnSync(program!, args, { input: body.text, env, encoding: "utf8" });
  }
  /** Returns the sorted lines of the output, with relative paths. */
  function run(body: Script): readonly string[] {
    const { status, stdout, stderr } = spawn(body);
    expect({ status, stderr }).toEqual({ status: 0, stderr: "" });
    return stdout.replaceAll(at(""), "").split("\n").filter(Boolean).sort();
  }
  function change(name: string, content: string, more: Partial<store.SavingStep> = {}, where = stores): void {
    run(save([name], more, where));
    write(name, content);
    run(finish(more.step, where));
  }
  const restore = (where = stores) => run(store.restoreFiles(where, undefined));

  test("restores files and links with any name, deletes new ones, and can undo that", () => {
    const names = ["plain", "d/-a b", "d/* ", "d/x=#&\\'ü", "e f/g"];
    for (const name of names) write(name, "old");
    fs.chmodSync(at("plain"), 0o604);
    fs.symlinkSync("d", at("link"));
    write("same", "old");
    run(save([...names, "link", "same", "d/new"]));
    for (const name of [...names, "d/new"]) write(name, "new");
    fs.chmodSync(at("plain"), 0o644);
    fs.unlinkSync(at("link"));
    fs.symlinkSync("other", at("link"));
    run(finish());
    const restored = [...names, "link"].map((name) => `restored ${name}`);
    for (const _ of [1, 2]) {
      expect(restore()).toEqual(["deleted d/new", ...restored].sort());
      expect(names.map(read)).toEqual(names.map(() => "old"));
      expect(fs.statSync(at("plain")).mode & 0o777).toBe(0o604);
      expect(fs.readlinkSync(at("link"))).toBe("d");
      expect(fs.readdirSync(at("d"))).toHaveLength(3);
      expect(listMarkers()).toEqual(["restored.a.r1.r2"]);
      expect(restore()).toEqual([]);

      expect(run(store.undoRestore(stores))).toEqual(["restored d/new", ...restored].sort());
      expect([...names, "d/new"].map(read)).toEqual([...names, "d/new"].map(() => "new"));
      expect(fs.readlinkSync(at("link"))).toBe("other");
      expect(listMarkers()).toEqual(["saved.a.r1.r2"]);
    }
    run(store.discardStore(stores));
    expect(fs.readdirSync(`${root}/lib`)).toEqual([]);
  });

  test("restores files from a store on another file system", ({ skip, onTestFinished }) => {
    skip(!fs.existsSync("/dev/shm"), "there is no /dev/shm");
    const other = fs.mkdtempSync("/dev/shm/restore-");
    onTestFinished(() => fs.rmSync(other, { recursive: true }));
    fs.rmdirSync(`${root}/lib`);
    fs.symlinkSync(other, `${root}/lib`);
    write("d/one", "old");
    change("d/one", "new");
    expect(restore()).toEqual(["restored d/one"]);
    expect([read("d/one"), fs.readdirSync(at("d"))]).toEqual(["old", ["one"]]);
  });

  test("reports its progress after each directory, so that a large tree does not time out", () => {
    const names = ["a/1", "a/2", "b/1", "c/1"];
    const withSignal = (body: Script) => lines([raw(`${slowCommandFunction}() { echo progress; }`), body]);
    const countSignals = (body: Script) => run(withSignal(body)).filter((line) => line === "progress").length;
    for (const name of names) write(name, "old");
    expect(countSignals(save(names))).toBe(3);
    for (const name of names) write(name, "new");
    run(finish());
    // A restore saves the new versions first.
    expect(countSignals(store.restoreFiles(stores, undefined))).toBe(6);
    expect(names.map(read)).toEqual(names.map(() => "old"));
  });

  test("restores the oldest version or a later hot-fix, and leaves someone else's change alone", () => {
    for (const name of ["twice", "fixed", "edited", "foreign"]) {
      write(name, "old");
      change(name, "first");
    }
    for (const name of ["fixed", "edited", "foreign"]) write(name, "manual");
    change("twice", "second");
    change("fixed", "second");
    change("edited", "second", { step: "b", mode: "edit" });
    expect(restore()).toEqual(["foreign edited", "foreign foreign", "restored fixed", "restored twice"]);
    expect(["twice", "fixed", "edited", "foreign"].map(read)).toEqual(["old", "manual", "second", "manual"]);
  });

  test("restores the change of a killed step, and ignores a save that was cut short", () => {
    write("killed", "old");
    write("kept", "old");
    run(save(["kept"]));
    const [record] = fs.globSync(`${root}/lib/conn3x-restore/web/*.record`);
    fs.writeFileSync(record!, fs.readFileSync(record!, "utf8").replace(/^81a4 .*/ms, ""));
    run(save(["killed"]));
    write("killed", "new");
    expect(restore()).toEqual(["restored killed"]);
    expect(["killed", "kept"].map(read)).toEqual(["old", "old"]);
  });

  test("leaves nothing behind if no step of a batch has changed its file", () => {
    write("one", "old");
    const steps = ["a", "b"].map(
      (step) => ({ step, from: "r1", mode: "write", paths: [at("one")] }) as const,
    );
    run(lines([store.saveFiles(stores, steps), store.leaveStep(stores, "a")]));
    expect(listMarkers()).toEqual(["saved.b.r1.none"]);
    run(store.leaveStep(stores, "b"));
    expect(fs.readdirSync(`${root}/lib`)).toEqual([]);
  });

  test("returns a removed secret with its directory, and repeats the removal", () => {
    write("keys/key", "old");
    fs.chmodSync(at("keys"), 0o750);
    run(save(["keys/key"], { mode: "remove", isPublic: false }));
    fs.rmSync(at("keys"), { recursive: true });
    run(store.leaveStep(stores, "a"));
    for (const _ of [1, 2]) {
      expect(restore()).toEqual(["private", "returned keys/key"]);
      expect([read("keys/key"), fs.statSync(at("keys")).mode & 0o777]).toEqual(["old", 0o750]);
      expect(new Set(run(store.printReturned(stores)))).toEqual(
        new Set(["directory keys", "returned keys/key"]),
      );
      run(store.repeatRemovals(stores, [at("keys/key")], [at("keys")]));
      expect(fs.existsSync(at("keys"))).toBe(false);
    }
  });

  test("a handler keeps its older version when another one passes on the same file", () => {
    const early = { ...stores, stores: ["early"] };
    write("shared", "old");
    write("own", "old");
    change("shared", "first");
    change("shared", "second", {}, { ...stores, stores: ["web", "early"] });
    change("own", "new", { step: "b" }, early);
    run(store.discardStore(early, "web"));
    expect(restore()).toEqual(["restored own", "restored shared"]);
    expect(["shared", "own"].map(read)).toEqual(["old", "old"]);
  });

  describe.runIf(isRoot)("as root", () => {
    test("restores the files of a user, unless the user has replaced their directory", () => {
      const names = ["kept/a", "kept/b", "moved/a", "moved/b"];
      for (const name of names) write(name, "old");
      execFileSync("chown", ["-R", "12345:12346", at("")]);
      run(save(names));
      fs.renameSync(at("moved"), at("aside"));
      for (const name of names) write(name, "new");
      run(finish());
      expect(restore()).toEqual(["moved moved/a", "moved moved/b", "restored kept/a", "restored kept/b"]);
      expect(names.map(read)).toEqual(["old", "old", "new", "new"]);
      expect(fs.statSync(at("kept/b"))).toMatchObject({ uid: 12345, gid: 12346 });
    });

    test.for([
      ["size=64k", "No space left on device"],
      ["ro", "Read-only file system"],
    ])("names the directory and the cause if its file system has %s", ([options, cause], { skip }) => {
      const mount = `mount -t tmpfs -o ${options} none ${root}/lib || exit 99
cat /dev/zero 2>/dev/null >${root}/lib/filler; "$0"; status=$?; ls ${root}/lib; exit $status`;
      write("one", "old");
      const { status, stdout, stderr } = spawn(save(["one"]), [
        "/usr/bin/unshare",
        "-m",
        "/bin/sh",
        "-c",
        mount,
      ]);
      skip(status === 99 || stderr.startsWith("unshare"), "this user cannot mount a file system");
      expect(status).toBe(1);
      expect(stderr).toContain(cause);
      expect(stderr).toContain(`could not be saved in ${root}/lib/conn3x-restore.`);
      expect(stdout).not.toContain("conn3x-restore");
    });
  });
});
