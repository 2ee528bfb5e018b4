import { temporaryFamily } from "../../../../src/host/shell/temporary-files.ts";
import type { Attack, AttackCase } from "./table/attack.ts";

/**
 * The number of upcoming process IDs to create links for. Real names also contain a random nonce, so more links would not
 * improve the guess. The links also attack the removal of abandoned temporary files.
 */
const pidCount = 50;

/**
 * Creates links at predictable names next to the object: temporary files for upcoming process IDs, and backups for
 * upcoming timestamps.
 */
export const predictableName: Attack = {
  name: "foretold_name",
  against: ({ entryType: holds }) => holds !== "directory",
  strike: (cell) =>
    cell.victim.name.includes("backup")
      ? `${modifyObjectScript(cell)}
now=$(date +%s); i=0
while [ $i -lt 40 ]; do
  ln -s ${cell.prize}/secret "${cell.object}.$(date -u -d @$((now + i)) +%Y-%m-%dT%H%M%SZ)~" 2>/dev/null
  i=$((i + 1))
done`
      : `${modifyObjectScript(cell)}
perl -e 'my $pid = fork; exit unless $pid; waitpid $pid, 0;
for my $p ($pid .. $pid + ${pidCount}) { symlink "${target(cell)}", "${cell.directory}/.conn3x-${temporaryFamily(cell.object)}-00000000-00000000-$p" }'`,
};

const target = ({ victim, prize }: AttackCase): string =>
  victim.entryType === "link" ? `${prize}/tree` : `${prize}/secret`;

/** Returns a script that modifies the object, so that the next apply has to rewrite it. */
const modifyObjectScript = ({ victim, object }: AttackCase): string =>
  victim.entryType === "link"
    ? `rm -f ${object}; ln -s elsewhere ${object}`
    : `rm -f ${object}; echo spoilt >${object}`;
