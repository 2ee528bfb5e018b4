/** The named differences between Ansible's modules and their translations, each with the explanation for the report. */
export const moduleDifferences = {
  "ignored-parameter":
    "A parameter has no equivalent and was left out. It does not affect the resulting state of the host.",
} as const;
