name: Problem with the page
description: Something does not work or is hard to understand.
body:
  - type: input
    id: link
    attributes:
      label: Link to the run
      description: Paste the page's URL, which contains all settings of the run.
  - type: textarea
    id: what
    attributes:
      label: What did you do, and what happened?
    validations:
      required: true
  - type: input
    id: browser
    attributes:
      label: Browser and device
