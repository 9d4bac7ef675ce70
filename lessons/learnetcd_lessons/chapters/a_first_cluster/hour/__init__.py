"""The tour of the whole system, which comes before chapter 1."""
