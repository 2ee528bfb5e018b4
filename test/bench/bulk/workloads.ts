/** @module The workloads of the bulk data benchmark, each with the standard tools that do the same work. */

/** One measured run of a workload. It starts from the state that the previous phase left on the hosts. */
export interface Phase {
  readonly name: string;
  /** A script that runs in the source directory before the phase. */
  readonly editSource?: string;
  /** A script that runs in the destination directory of each host before the phase. */
  readonly prepare?: string;
  /**
   * The script that Conn3x is compared with. It runs once per host with the variables `source`, `host`, `destination`
   * and `config`, the last of which is the path of an ssh_config file.
   */
  readonly peer: { readonly name: string; readonly script: string };
  /** The limit for the ratio of Conn3x's time to the peer's time. */
  readonly budget?: number;
  /** The limit for the controller's peak memory, in megabytes. */
  readonly memoryBudget?: number;
}

export interface Workload {
  readonly name: string;
  readonly hostCount: number;
  /** A script that fills the empty source directory on the controller. It must create `data`, the expected result. */
  readonly createSource: string;
  /** Returns the kind block that makes `DESTINATION/data` equal to `SOURCE/data`. */
  block(source: string, destination: string): string;
  readonly phases: readonly Phase[];
}

/** Prints a digest of the names, modes, owners and content below `data`. It runs on the controller and on the hosts. */
export const digestScript = `export LC_ALL=C
{ find data -printf '%p %y %m %U %G\\n' | sort; find data -type f | sort | xargs -r sha256sum; } | sha256sum`;

/** Returns a script that creates 100 directories below `data`, each with `count` files of `size` random bytes. */
const createFiles = (count: number, size: number): string => `for d in $(seq 100); do
  mkdir -p data/d$d && head -c ${count * size} /dev/urandom | split -b ${size} - data/d$d/f
done`;

/** Creates 100 directories below `data`, each with 500 empty files. */
const createEmptyFiles =
  "for d in $(seq 100); do mkdir -p data/d$d && (cd data/d$d && seq 500 | xargs touch); done";

const rsync = (option: string): Phase["peer"] => ({
  name: `rsync -a ${option}`,
  script: `rsync -a ${option} -e "ssh -F $config" --rsync-path="sudo rsync" "$source/data" "$host:$destination/"`,
});

/** Returns a peer that runs a command as root in the destination. `input` names a file in the source directory. */
const overSsh = (name: string, command: string, input?: string): Phase["peer"] => ({
  name,
  script: `ssh -F "$config" "$host" "cd $destination && sudo ${command}"${input ? ` <"$source/${input}"` : ""}`,
});

const tree = (name: string, hostCount: number): Workload => ({
  name,
  hostCount,
  createSource: createFiles(50, 4096),
  block: (source, destination) => `tree {\npath = "${destination}/data"\nsource = "${source}/data"\n}`,
  phases: [
    { name: "first copy", peer: rsync("--fsync"), budget: 1 },
    { name: "no changes", peer: rsync("--checksum"), budget: 3 },
    {
      name: "one file edited",
      editSource: "head -c 4096 /dev/urandom >data/d50/faa",
      peer: rsync("--checksum"),
      budget: 3,
    },
  ],
});

const largeFile = (megabytes: number): Workload => ({
  name: `file of ${megabytes.toLocaleString("en")} MB`,
  hostCount: 1,
  createSource: `head -c ${megabytes}M /dev/urandom >data`,
  block: (source, destination) => `file {\npath = "${destination}/data"\nsource = "${source}/data"\n}`,
  phases: [
    {
      name: "first copy",
      peer: { name: "scp", script: 'scp -F "$config" "$source/data" "root@$host:$destination/"' },
      budget: 2,
      memoryBudget: 200,
    },
  ],
});

/**
 * Compares a large file with a script that gives the same guarantees: it hashes the source for the plan, and verifies,
 * syncs and renames the copy. Unlike the ratio to scp, this ratio does not depend on the processor's speed at SHA-256.
 */
const verifiedFile: Workload = {
  ...largeFile(300),
  name: "file of 300 MB with verification",
  phases: [
    {
      name: "first copy",
      peer: {
        name: "ssh, sha256sum and sync",
        script: `hash=$(openssl sha256 -r "$source/data" | cut -c1-64) && ssh -c aes128-gcm@openssh.com -F "$config" "root@$host" \\
  "cd $destination && cat >staged && { sync staged & sha256sum staged | grep -q $hash && wait \\$!; } && mv staged data && sync ." <"$source/data"`,
      },
      budget: 1.2,
    },
  ],
};

// The budgets of `archive` and `directory` are not goals. Each is about 1.3 times the measured ratio, to catch a regression.
const archive: Workload = {
  name: "archive of 5,000 files",
  hostCount: 1,
  createSource: `${createFiles(50, 4096)}\ntar -czf data.tar.gz -C data .`,
  block: (source, destination) =>
    `archive {\npath = "${destination}/data"\nsource = "${source}/data.tar.gz"\n}`,
  phases: [
    {
      name: "first extraction",
      peer: overSsh("tar -x and sync", "sh -c 'mkdir data && tar -xzC data && sync -f data'", "data.tar.gz"),
      budget: 2.5,
    },
    { name: "no changes", peer: overSsh("tar -d", "tar -dzC data", "data.tar.gz"), budget: 0.9 },
  ],
};

const recurse: Workload = {
  name: "directory with recurse over 50,000 files",
  hostCount: 1,
  createSource: `${createEmptyFiles}\nchown -R 1001:1001 data`,
  block: (_, destination) =>
    `directory {\npath = "${destination}/data"\nowner = "plain"\ngroup = "plain"\nrecurse = true\n}`,
  phases: [
    {
      name: "new owner",
      prepare: createEmptyFiles,
      peer: overSsh("chown -R", "chown -R plain:plain data"),
      budget: 6,
    },
    { name: "no changes", peer: overSsh("chown -R", "chown -R plain:plain data"), budget: 2 },
  ],
};

const purge: Workload = {
  name: "directory with purge over 50,000 files",
  hostCount: 1,
  createSource: "mkdir data",
  block: (_, destination) => `directory {\npath = "${destination}/data"\npurge = true\n}`,
  phases: [
    {
      name: "removal",
      prepare: createEmptyFiles,
      peer: overSsh("find -delete", "find data -mindepth 1 -delete"),
      budget: 2.3,
    },
  ],
};

export const workloads: readonly Workload[] = [
  tree("tree of 5,000 files", 1),
  tree("tree of 5,000 files on 8 hosts", 8),
  largeFile(300),
  verifiedFile,
  largeFile(1200),
  archive,
  recurse,
  purge,
];
