/**
 * @module The objects that root manages in the attacker's directory: each kind that has a path, with each setting that
 * changes how it writes.
 */
import { join } from "node:path";

export interface Victim {
  readonly name: string;
  /** Type of the resource without `conn3x_`. */
  readonly kind: "file" | "line" | "ini" | "fragments" | "directory" | "link" | "tree";
  /** The type of the file system entry when no attack is in place. */
  readonly entryType: "file" | "directory" | "link";
  /** The settings other than `path`, as HCL. */
  readonly settings: string;
  /** Whether some of the attacks meet a login with sudo. Both logins use the same scripts. */
  readonly testWithSudo: boolean;
  /** Whether the object can be imported by its path. */
  readonly isImportable: boolean;
}

const file = (name: string, more = ""): Victim => ({
  name,
  kind: "file",
  entryType: "file",
  settings: `content = "wanted\\n"\nowner = "plain"\nmode = "0604"${more}`,
  testWithSudo: more === "",
  isImportable: more === "",
});
const line = (name: string, more = ""): Victim => ({
  name,
  kind: "line",
  entryType: "file",
  settings: `line = "wanted = 1"\ncreate = true${more}`,
  testWithSudo: more === "",
  isImportable: false,
});
const directory = (name: string, more = ""): Victim => ({
  name,
  kind: "directory",
  entryType: "directory",
  settings: `owner = "plain"\nmode = "0705"\non_remove = "delete"${more}`,
  testWithSudo: !more.includes("purge"),
  isImportable: more === "",
});
const link = (name: string, settings: string): Victim => ({
  name,
  kind: "link",
  entryType: "link",
  settings: `${settings}\nforce = true`,
  testWithSudo: true,
  isImportable: name === "link",
});

export const victims: readonly Victim[] = [
  file("file"),
  file("file_backup", "\nbackup = true"),
  file("file_validate", '\nvalidate = "grep -q wanted %s"'),
  file("file_in_place", "\nunsafe_write = true"),
  line("line"),
  line("line_backup", "\nbackup = true"),
  line("line_in_place", "\nunsafe_write = true"),
  directory("directory"),
  directory("directory_recurse", "\nrecurse = true"),
  directory("directory_purge", "\npurge = true"),
  {
    ...file("file_of_root"),
    settings: 'content = "only for root\\n"\nmode = "0640"',
    isImportable: false,
  },
  {
    ...directory("directory_mode"),
    settings: 'mode = "0705"\nrecurse = true',
    testWithSudo: false,
    isImportable: false,
  },
  {
    ...file("file_secret"),
    settings: 'secret_content = "only for root\\n"\nowner = "root"\nmode = "0600"\nbackup = true',
    testWithSudo: false,
    isImportable: false,
  },
  {
    ...file("file_secret_kept"),
    settings: 'secret_content = "only for root\\n"\nmode = "0600"',
    testWithSudo: false,
    isImportable: false,
  },
  {
    ...directory("directory_of_root"),
    settings: 'mode = "0750"\non_remove = "delete"',
    isImportable: false,
  },
  // All kinds that edit part of a file share the code that reads and writes it.
  {
    ...line("ini"),
    kind: "ini",
    settings: 'key = "wanted"\nvalue = "1"\ncreate = true\ncreate_owner = "plain"',
    testWithSudo: false,
  },
  {
    ...line("fragments"),
    kind: "fragments",
    settings: 'parts = { a = "wanted" }\nowner = "plain"',
    testWithSudo: false,
  },
  {
    name: "tree",
    kind: "tree",
    entryType: "directory",
    settings: `source = "${join(import.meta.dirname, "../../../../contract/site")}"\nowner = "plain"\npurge = true`,
    testWithSudo: false,
    isImportable: false,
  },
  link("link", 'target = "/srv/wanted"'),
  link("link_hard", 'target = "/srv/wanted"\nkind = "hard"'),
];
