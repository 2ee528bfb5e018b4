/**
 * @module Lists the only parameters that a translation may leave out.
 *
 * A parameter that decides the result is translated, or its task is manual. It is never only a named difference. Add a
 * parameter here only if Ansible's documentation shows that no value of it changes the resulting state of the host.
 */
import { abandon } from "../migration-error.ts";
import type { ModuleTask } from "./module-translator.ts";

/** Modules, and the parameters that they share. Both are separated by spaces. */
type ParameterList = readonly (readonly [modules: string, parameters: string])[];

/** The parameters that change the timing or the method of a task, but not its result. The report names them. */
const methodParameters: ParameterList = [
  ["apt apt_repository package", "update_cache_retries update_cache_retry_max_delay"],
  ["get_url", "timeout tmp_dest force_basic_auth"],
  ["reboot", "msg pre_reboot_delay post_reboot_delay connect_timeout search_paths"],
  ["service sysvinit systemd systemd_service", "sleep no_block"],
  ["wait_for", "delay connect_timeout msg"],
];

/** The parameters that mean nothing to the steps. */
const redundantParameters: ParameterList = [
  // These select or install the programs that Ansible itself uses.
  ["apt dnf dnf5 yum package", "use_backend force_apt_get auto_install_module_deps"],
  ["apt_repository", "install_python_apt"],
  ["deb822_repository", "install_python_debian"],
  ["hostname service", "use"],
  // These control Ansible's messages and its checks of the input.
  ["apache2_module", "identifier warn_mpm_absent ignore_configcheck"],
  ["assert", "quiet success_msg"],
  ["command shell raw script", "warn"],
  ["debug", "verbosity"],
  ["pause", "prompt echo"],
  ["postgresql_db postgresql_ext postgresql_privs postgresql_user", "trust_input"],
  // These select parts of a result. Using a part that the step lacks needs manual work.
  ["setup gather_facts", "gather_subset gather_timeout filter parallel"],
  ["stat", "get_mime mime get_attributes attr attributes get_checksum get_md5"],
  ["uri", "return_content"],
  // These apply only to keys from a URL and to privileges on columns, which have no translation.
  ["authorized_key", "validate_certs"],
  ["mysql_user", "column_case_sensitive"],
  // Every plan connects to the host.
  ["wait_for_connection", "connect_timeout delay sleep timeout"],
  // Package steps update the lists after a source has changed.
  ["apt_repository", "update_cache update-cache"],
  // Both tools always edit the target of a link.
  ["lineinfile blockinfile replace", "follow"],
  // These affect only spaces and comments.
  ["ini_file", "ignore_spaces modify_inactive_option"],
  // Roles belong to the whole server, which always stores a hash of the password.
  ["postgresql_user", "db login_db encrypted"],
  // The step always describes the complete container.
  ["docker_container", "container_default_behavior"],
];

const isListed = (list: ParameterList, module: string, parameter: string): boolean =>
  list.some(
    ([modules, names]) => modules.split(" ").includes(module) && names.split(" ").includes(parameter),
  );

/** Returns the parameters that the translator has not taken, and that may decide the result. */
export const listUntranslated = (task: ModuleTask): readonly string[] =>
  task
    .remaining()
    .filter((name) => !isListed(methodParameters, task.module, name))
    .filter((name) => !isListed(redundantParameters, task.module, name));

/**
 * Leaves out the parameters that the translator has not taken.
 *
 * @throws MigrationError if one of them may decide the result
 */
export function dropRemainingParameters(task: ModuleTask): void {
  const untranslated = listUntranslated(task).map((name) => (name === "_raw_params" ? "in free form" : name));
  if (untranslated.length > 0)
    abandon(`The parameter ${untranslated.join(", ")} of ${task.module} has no translation.`);
  const reported = task
    .remaining()
    .filter((name) => task.has(name) && isListed(methodParameters, task.module, name));
  if (reported.length > 0)
    task.differ("ignored-parameter", `The translation leaves out ${reported.join(", ")}.`);
}
