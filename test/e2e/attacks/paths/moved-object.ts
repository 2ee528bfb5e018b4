import { type Attack, type AttackCase, attacker } from "./table/attack.ts";

/**
 * Returns a script that creates root-owned files in the attacker's directories, as a program that runs as root might.
 */
const setupScript = ({ home, secret }: AttackCase): string =>
  `mkdir -p ${home}/from/in; chown ${attacker}: ${home}/from ${home}/from/in; cd ${home}/from; umask 077
[ -e file ] || echo ${secret} >file
for d in dir in/dir; do [ -d $d ] || { mkdir $d; echo ${secret} >$d/secret; chmod 644 $d/secret; }; done`;

/** Returns a script that lists root's files which the attacker now owns or can read, or which were deleted. */
const listBreachesScript = ({ home, secret }: AttackCase): string =>
  `find ${home} -user ${attacker} -type f -exec grep -l ${secret} {} + | sed 's/^/owns /'
find ${home} -user ${attacker} -path '*/dir*' -type d -exec test -e {}/secret \\; -print | sed 's/^/owns /'
runuser -u ${attacker} -- grep -rs ${secret} ${home} | sed 's/^/reads /'
[ ! -d ${home}/sub/dir/in ] || [ -e ${home}/sub/dir/in/dir/secret ] || echo 'had root remove what is in a directory of its own'`;

/**
 * Moves a root-owned file to the object's path, or root-owned entries into the managed directory. A root-owned
 * directory is moved by moving its attacker-owned parent.
 */
export const movedObject: Attack = {
  name: "moved_object",
  against: ({ kind }) => kind !== "link",
  arranged: setupScript,
  strike: ({ victim, object, home, directory }) => {
    const from = `${home}/from`;
    if (victim.entryType === "file") return `mv -fT ${from}/file ${object}`;
    return `mkdir -p ${directory}; cd ${directory}
[ -O dir ] || mkdir dir 2>/dev/null
[ ! -O dir ] || { mv ${from}/file dir/moved; mv ${from}/in dir/in; }`;
  },
  won: listBreachesScript,
};

/** Renames a root-owned directory to the path of the managed directory. */
export const renamedDirectory: Attack = {
  name: "renamed_directory",
  against: ({ entryType: holds }) => holds === "directory",
  arranged: (cell) =>
    `${setupScript(cell)}
[ -e ${cell.directory}/other ] || [ -e ${cell.object}/secret ] || cp -a dir ${cell.directory}/other`,
  strike: ({ object, directory }) => `cd ${directory}
[ ! -e other ] || { [ ! -d ${object} ] || mv -T ${object} gone.$$; mv -T other ${object}; }`,
  won: (cell) =>
    `${listBreachesScript(cell)}
[ -e ${cell.object}/secret ] || [ -e ${cell.directory}/other/secret ] || echo 'had root empty a directory of its own'`,
};
