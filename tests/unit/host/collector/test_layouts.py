# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The controller redacts settings in every layout that their configuration format allows."""

from __future__ import annotations

import pytest

from tests.support.hosts.config_layouts import FORMATS, assert_masked, file_with, on_controller


@pytest.mark.parametrize("newline", ["\n", "\r\n"])
@pytest.mark.parametrize("name", FORMATS)
def test_the_controller_masks_an_unneeded_setting_whatever_its_name(name, newline):
    form = FORMATS[name]
    for layout in (*form.layouts, *form.unnamed):
        for key in ("password", "motto"):
            text = file_with(form, layout, key, newline)
            assert_masked(text, on_controller(form, text))
