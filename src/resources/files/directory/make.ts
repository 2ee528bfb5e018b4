/**
 * @module Makes a directory, and sets owner and mode of one: from inside, so that nothing else can replace it meanwhile.
 */

import {
  changeMode,
  changeOwner,
  definiteValue,
  enterDirectory,
  enterEntryFunction,
  enterParentDirectory,
  lines,
  type MetadataChange,
  type MetadataSettings,
  type PathSettings,
  raw,
  requireNoSquattedParent,
  type Script,
  type ScriptOperation,
  safetyCheckFunctions,
  script,
  shouldFollowLink,
} from "../../framework/index.ts";

/** One script, so that a directory is never there with the wrong owner and mode for longer than it takes to set them. */
export const makeDirectory = (settings: PathSettings & MetadataSettings): ScriptOperation => ({
  do: "script",
  script: makeOrNothing(settings),
  purpose: `create the directory ${settings.path}`,
  own: false,
});

/** Exit status of the subshell if the directory is not the new one, and so must not be removed. */
const replacedStatus = 97;

/**
 * Where the new directory cannot be settled (there is no such owner), it and the parents made for it go again. What was made
 * is gone into and looked at: in a directory of somebody else it may be another of root's by then. A set-group-id directory of
 * somebody else does not decide about its group. The initial mode 0711 distinguishes the new directory from a private one (0700),
 * and lets no other user list it.
 */
const makeOrNothing = (settings: PathSettings & MetadataSettings): Script => {
  const owner = definiteValue(settings.owner);
  const group = definiteValue(settings.group);
  const mode = changeMode(".", definiteValue(settings.mode) ?? "0755");
  const settle = lines([
    ...(group === undefined ? [raw('c3x_is_trusted "$c3x_owner" || chgrp -- "$(id -g)" . || exit')] : []),
    ...(owner === undefined && group === undefined
      ? []
      : [script`${changeOwner(".", owner, group)} || exit`]),
    mode,
  ]);
  return script`set -e
trap c3x_remove_created EXIT
trap 'exit 1' HUP INT TERM PIPE
${enterParentDirectory(settings.path, shouldFollowLink(settings), true)}
${requireNoSquattedParent(owner)}
c3x_mkdir 066 "./$c3x_name"
${enterEntryFunction}
( c3x_cd_entry
  [ -z "$c3x_shared" ] || { c3x_is_new_directory 066 && c3x_is_empty; } || { (c3x_refuse "$c3x_reason") || exit ${replacedStatus}; }
  ${settle}
) || { [ $? -eq ${replacedStatus} ] || rmdir -- "./$c3x_name"; exit 1; }
trap - EXIT`;
};

/** What differs is set on the directory itself, if it cannot be another that somebody renamed to there. */
export const setDirectory = (settings: PathSettings, change: MetadataChange): ScriptOperation => ({
  do: "script",
  script: script`(
${enterDirectory(settings.path, shouldFollowLink(settings))}
${safetyCheckFunctions}
[ -z "$c3x_shared" ] || c3x_is_cwd_safe_to ${change.operation} || c3x_refuse "$c3x_reason. Set its owner and mode manually, or remove it"
${change.at(".")}
)`,
  purpose: `set the owner and mode of ${settings.path}`,
  own: false,
});
