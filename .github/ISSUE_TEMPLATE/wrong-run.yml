name: Incorrect simulation
description: The simulator shows something that a real lock service would not do.
labels: [model]
body:
  - type: input
    id: link
    attributes:
      label: Link to the run
      description: Paste the page's URL, which contains all settings of the run.
    validations:
      required: true
  - type: textarea
    id: expected
    attributes:
      label: What would the real service do?
    validations:
      required: true
  - type: input
    id: source
    attributes:
      label: How do you know?
      description: Link to documentation or source code, or describe how you tested it. Include the service version.
