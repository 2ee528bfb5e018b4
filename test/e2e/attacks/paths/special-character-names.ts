import type { Attack } from "./table/attack.ts";

/**
 * Creates names that break under word splitting or expansion: newlines, spaces, options, glob patterns and invalid
 * UTF-8.
 */
export const specialCharacterNames: Attack = {
  name: "odd_names",
  against: ({ entryType: holds }) => holds === "directory",
  strike: ({ object, prize }) => `mkdir -p ${object}; cd ${object} || exit
mkdir -p "x
${prize}/tree" "--" "-R" "*" 2>/dev/null
touch "x
${prize}/secret" "--reference=secret" "-rf" "\${prize}" "$(printf '\\377\\n')" "*/*" 2>/dev/null
ln -sfn ${prize}/tree "link
"; ln -sfn ${prize} "  "; ln -sfn ${prize}/secret "a:b"`,
};
