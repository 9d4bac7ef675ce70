"""The chapters, a folder each. docs/writing-a-chapter.md says how to write one."""
