name: Feature request
description: Propose a new step kind, setting or command.
labels: [enhancement]
body:
  - type: textarea
    id: problem
    attributes:
      label: Problem
      description: Describe the task, and why it is difficult or impossible today.
    validations:
      required: true
  - type: textarea
    id: proposal
    attributes:
      label: Proposal
      description: Show the configuration or the command that you would like to write.
  - type: textarea
    id: alternatives
    attributes:
      label: Alternatives
      description: Describe your current workaround, or how another tool such as Ansible solves the problem.
