import { lines, raw, type Script } from "../../../framework/index.ts";
import keyPatternsLibrary from "./key-patterns.sh";
import sshdSettingsLibrary from "./sshd-settings.sh";

/** The definitions of the shell functions that find the paths of a user's authorized keys files. */
export const keyPatternFunctions: Script = lines([raw(sshdSettingsLibrary), raw(keyPatternsLibrary)]);
