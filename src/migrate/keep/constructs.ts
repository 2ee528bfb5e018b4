/** The constructs that the report of a kept playbook names, each with its explanation. */
export const constructs = {
  run_once: "The task runs once for each host. Add a condition such as inventory_hostname == groups.web[0].",
  serial:
    "serial, max_fail_percentage and any_errors_fatal have no effect on other hosts. Add a rollout block to the circuit.",
  localhost:
    "A play for localhost is not part of the run of any other host. Delegate its tasks, or give it a circuit of its own.",
  add_host: "The later plays do not run on the added host. Add it to the inventory.",
  order:
    "The play does not wait for the earlier plays on other hosts. If the order matters, split the playbook into circuits with depends_on.",
  "play hosts": "The list of the play's hosts contains only the current host. Use groups instead.",
  "other hosts' facts":
    "Other hosts have facts only if gather_facts_from selects them. Check that setting in main.circuit.hcl.",
  "other hosts' results":
    "Other hosts run no tasks, so they lack the variables of set_fact and register. Run the task with delegate_to.",
  remote_user: "All plays use the login of the step. Set the user in the inventory, or in an ssh block.",
  "unknown hosts":
    "The hosts of the play are computed or selected by position, or its playbook was not found. Replace the call of manual in the circuit, and pass extra variables in vars.",
  "not checked":
    "These roles and files are missing, encrypted or invalid, so they were not searched. Ansible reads them as usual.",
} as const;

export type Construct = keyof typeof constructs;
