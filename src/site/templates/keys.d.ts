// Generated from crates/params/src/schema.rs by cargo xtask codegen.

/** The URL keys, as element attributes. */
export interface Keys {
{%- for key in locksim_params::KEYS %}
  /** {{ key.help }} */
  "{{ key.name }}"?: {% if let ValueKind::Choice(words) = key.kind -%}
  "{{ words.join("\" | \"") }}"
  {%- else if let ValueKind::Switch = key.kind -%}
  boolean | "on" | "off"
  {%- else -%}
  string | number
  {%- endif %};
{%- endfor %}
  /** A second run, shown below this one. */
  compare?: string;
{%- for attribute in ATTRIBUTES %}
  /** {{ attribute.description }} */
  {{ attribute.name }}?: string | number;
{%- endfor %}
}

